// Configures Swagger UI for the OpenAPI document of the server that served this page.

const server = new URL('.', location).href.replace(/\/$/, '');

/** Calls `apply` with whether a media query matches, now and whenever that changes. */
function follow(query, apply) {
    const media = matchMedia(query);
    media.addEventListener('change', () => apply(media.matches));
    apply(media.matches);
}

/** The admin port is another origin, and Swagger UI would wait forever for the end of a stream. */
function canTry({ tags, responses }) {
    const types = Object.keys(responses['200']?.content ?? {});
    return !tags[0].startsWith('Admin') && !responses['101'] && types.join() !== 'text/event-stream';
}

const RARE = 2;

/** The OpenAPI document gives an example for each optional parameter that a first request needs. */
function rarity(parameter) {
    return parameter.get('required') ? 0 : parameter.has('example') ? 1 : RARE;
}

/** Swagger UI leaves the parameters of a path unresolved in an operation that the page's URL opens. */
function movePathParametersToOperations(paths) {
    for (const path of Object.values(paths)) {
        for (const operation of Object.values(path).filter(each => each.responses)) {
            operation.parameters = [...path.parameters ?? [], ...operation.parameters ?? []];
        }
        delete path.parameters;
    }
}

function listSections(tags) {
    document.querySelector('nav ul').replaceChildren(...tags.map(({ name }) => {
        const link = Object.assign(document.createElement('a'), { href: `#/${name}`, textContent: name });
        link.addEventListener('click', () => {
            const heading = document.querySelector(`.opblock-tag[data-tag="${name}"]`);
            heading.scrollIntoView();
            heading.querySelector('a').focus({ preventScroll: true });
        });
        const item = document.createElement('li');
        item.append(link);
        return item;
    }));
}

function likewise({ React: { createElement: h, Fragment, useState } }) {
    /** Renders a component with the props `folded` instead of its own, until a button is pressed. */
    function Fold({ component, props, folded, label }) {
        const [open, setOpen] = useState(false);
        return h(Fragment, null,
            h(component, open ? props : { ...props, ...folded }),
            label && h('button', { className: 'fold', 'aria-expanded': open, onClick: () => setOpen(!open) }, label));
    }

    return {
        statePlugins: {
            spec: {
                wrapActions: {
                    updateJsonSpec: update => spec => {
                        listSections(spec.tags);
                        movePathParametersToOperations(spec.paths);
                        return update({ ...spec, servers: [{ url: server }] });
                    },
                },
                wrapSelectors: {
                    allowTryItOutFor: (_, system) => (state, path, method) =>
                        canTry(system.specSelectors.specJsonWithResolvedSubtrees().getIn(['paths', path, method]).toJS()),
                },
            },
        },
        components: {
            ServersContainer: () => null,
            // The original nests a link inside the operation's button, which screen readers cannot present.
            OperationSummaryPath: ({ operationProps }) =>
                h('span', { className: 'opblock-summary-path' }, operationProps.get('path')),
            InfoContainer: ({ specSelectors, getComponent }) => h('div', { className: 'introduction' },
                h(getComponent('Markdown', true), { source: specSelectors.info().get('description') })),
        },
        wrapComponents: {
            // The admin token must not be sent to the public port.
            auths: Auths => props => props.definitions.has('adminToken') ? null : h(Auths, props),
            parameters: component => props => {
                const parameters = props.parameters.sortBy(rarity);
                const rare = parameters.filter(each => rarity(each) === RARE).map(each => each.get('name'));
                return h('div', { className: 'request' }, h(Fold, {
                    component,
                    props: { ...props, parameters },
                    folded: { parameters: parameters.skipLast(rare.size) },
                    label: rare.size > 0 && `Optional: ${rare.join(', ')}`,
                }));
            },
            responses: component => props => h('div', { className: 'result' }, h(Fold, {
                component,
                props,
                folded: { responses: props.responses.take(1).map(each => each.delete('headers')) },
                label: 'Response headers and other statuses',
            })),
            // All errors have the same body, which the `default` response shows once.
            response: Response => props => Number(props.code) >= 400
                ? h('tr', { className: 'response' },
                    h('td', { className: 'response-col_status' }, props.code),
                    h('td', { className: 'response-col_description' },
                        h(props.getComponent('Markdown', true), { source: props.response.get('description') })))
                : h(Response, props),
        },
    };
}

/** Swagger UI leaves controls without a proper name, and code blocks that scroll out of the keyboard's reach. */
function repairAccessibility(root) {
    for (const control of root.querySelectorAll(':is(input, select, textarea):not([aria-label])')) {
        const parameter = control.closest('[data-param-name]')?.dataset.paramName;
        if (parameter || control.matches('textarea')) control.setAttribute('aria-label', parameter ?? 'Request body');
    }
    for (const button of root.querySelectorAll('.copy-to-clipboard button:not([aria-label])')) {
        button.setAttribute('aria-label', 'Copy to clipboard');
    }
    root.querySelector('.close-modal')?.setAttribute('aria-label', 'Close');
    for (const button of root.querySelectorAll('.modal-btn')) button.removeAttribute('aria-label');
    for (const block of root.querySelectorAll('pre:not([tabindex])')) block.tabIndex = 0;
}

follow('(prefers-color-scheme: dark)', dark => document.documentElement.classList.toggle('dark-mode', dark));
follow('(min-width: 60rem)', wide => document.querySelector('nav details').open = wide);

const root = document.getElementById('operations');
new MutationObserver(() => repairAccessibility(root)).observe(root, { childList: true, subtree: true });
SwaggerUIBundle({
    domNode: root,
    url: `${server}/openapi.yaml`,
    plugins: [likewise],
    deepLinking: true,
    tryItOutEnabled: true,
    displayRequestDuration: true,
    // Shows x-feature.
    showExtensions: true,
    defaultModelExpandDepth: 2,
    defaultModelsExpandDepth: -1,
    syntaxHighlight: false,
    validatorUrl: null,
});
