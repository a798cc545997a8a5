// The token, for the pages of the admin port.
import { h } from "./dom.js";
import { caller, token } from "./net.js";

/** Checks that the page may read a path. Otherwise asks the user for a token, with a hint at which one. */
export async function ensureAuthorized(node, path, hint) {
  let reason;
  try {
    await node.get(path);
    return true;
  } catch (problem) {
    // The page itself reports any other problem, and retries.
    if (!problem.needsToken) return true;
    reason = problem.message.replace(/^Authorization: /, "");
  }
  const input = h("input", { type: "password", id: "token", autocomplete: "current-password" });
  const form = h(
    "form",
    { className: "notice", onsubmit: (event) => {
      event.preventDefault();
      token.set(input.value.trim());
      location.reload();
    } },
    h("label", { htmlFor: "token", text: "Likewise requires a token for this page" }),
    input,
    token.get() ? h("p", { className: "bad", role: "alert", text: `The node rejected the last token: ${reason}.` }) : null,
    h("p", { className: "muted", text: hint + " It is stored for this tab only." }),
    h("button", { className: "strong", text: "Sign in" }),
  );
  document.body.append(form);
  input.focus();
  return false;
}

/** Whether the node accepts the requests that need this role. Call it after `ensureAuthorized`. */
export const hasRole = (role) => !caller || [role, "admin"].includes(caller.role);

/** Adds who is signed in to a masthead, with a link that forgets the token. Returns the masthead. */
export function withSignOut(bar) {
  if (caller) bar.lastChild.append(h("span", { className: "caller" }, h("bdi", { text: caller.name }), ` (${caller.role})`));
  if (token.get()) bar.lastChild.append(h("a", { href: location.pathname, text: "Sign out", onclick: () => token.set("") }));
  return bar;
}
