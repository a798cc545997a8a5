// The admin token, for the pages of the admin port.
import { h } from "./dom.js";
import { token } from "./net.js";

/** Checks that the page may use the port. Asks the user for the token if the port needs one. */
export async function allowed(node) {
  try {
    await node.get("/v1/admin/health");
    return true;
  } catch (problem) {
    if (problem.status !== 401) throw problem;
  }
  const input = h("input", { type: "password", id: "token", autocomplete: "current-password" });
  const form = h(
    "form",
    { className: "sorry", onsubmit: (event) => {
      event.preventDefault();
      token.set(input.value.trim());
      location.reload();
    } },
    h("label", { htmlFor: "token", text: "This admin port needs a token" }),
    input,
    token.get() ? h("p", { className: "bad", role: "alert", text: "The node refused the last token." }) : null,
    h("p", { className: "muted", text: "It is in the file that the setting admin-token-file names. Only this tab keeps it." }),
    h("button", { className: "strong", text: "Enter" }),
  );
  document.body.append(form);
  input.focus();
  return false;
}
