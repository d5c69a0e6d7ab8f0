// The suggested prompts of an app's agent view, in the direct messages with it. A tap sends the prompt's message.
import { el } from "./dom.js";

/** @param {import("./app.js").App} app @param {string} id */
export function drawPrompts(app, id) {
  const channel = app.channel(id);
  const prompts = app.store.state.suggestedPrompts;
  if (channel?.kind !== "im" || app.user(channel.withUser ?? "")?.isBot !== true || prompts.length === 0) return null;
  return el(
    "div",
    { class: "prompts", role: "group", "aria-label": "Suggested prompts" },
    prompts.map(({ title, message }) => {
      const click = () => void app.act({ kind: "say", channel: id, text: message });
      return el("button", { class: "button", type: "button", on: { click } }, title);
    }),
  );
}
