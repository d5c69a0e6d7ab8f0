// Serves the pickers of an open form: sends the options for a search, and loads what depends on a new choice.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { failureText, toFailure } from "../failure.ts";
import { formView, maxSuggestedValue, slackOption } from "../render/form-view.ts";
import { limits } from "../render/limits.ts";
import { type FormMemo, formMemo, readFormMemo } from "../render/memo.ts";
import type { Ack, SlackContext } from "./context.ts";
import { toAccount } from "./decode.ts";
import { formValues, outdatedFields } from "./form-input.ts";
import type { Incoming } from "./incoming.ts";

/** Slack waits three seconds. Name lookups give up after two, and then return what they have found so far. */
const suggestMs = 2_300;

/** The typed text is always the last option, so an unlisted value or a slow list blocks nobody. */
export async function handleSuggestion(
  slack: SlackContext,
  { userId, metadata, field, query }: Extract<Incoming, { kind: "suggestion" }>,
  ack: Ack,
): Promise<void> {
  slack.selects.asked();
  const memo = readFormMemo(metadata);
  const { forms } = slack.surface;
  if (memo === null || forms === undefined) return ack({ options: [] });
  const typedText = query.trim();
  const search = { verb: memo.verb, field, query: typedText.slice(0, maxSuggestedValue) };
  const pending = forms.suggest(formOrigin(slack, { userId, deliveryKey: "" }, memo), search);
  const found = await withTimeout(slack.clock, suggestMs, pending, () => []);
  const typedOptions = typedText === "" ? [] : [{ value: typedText, label: typedText, detail: "As typed" }];
  const fitting = found.filter(({ value }) => value.length <= maxSuggestedValue);
  const listed = [...Map.groupBy(fitting, ({ value }) => value).values()].flatMap((duplicates) =>
    duplicates.slice(0, 1),
  );
  const shown = listed.slice(0, limits.selectOptions - typedOptions.length);
  const others = typedOptions.filter(
    ({ value }) => value.length <= maxSuggestedValue && !shown.some((option) => option.value === value),
  );
  await ack({ options: [...shown, ...others].map(slackOption) });
}

export async function reloadForm(
  slack: SlackContext,
  change: Extract<Incoming, { kind: "form-change" }>,
): Promise<void> {
  const memo = readFormMemo(change.metadata);
  if (memo === null) return;
  const origin = formOrigin(slack, change, memo);
  const chosen = formValues(memo, change.values);
  const values = { ...chosen, ...Object.fromEntries(outdatedFields(memo, chosen).map((field) => [field, ""])) };
  const reply = await slack.surface.forms?.open({ origin, text: memo.text, document: null, values });
  if (reply?.kind !== "form") return;
  // A select keeps the person's choice through the update, so the memo must record the value exactly as it was chosen.
  const fields = reply.form.fields.map((field) =>
    field.kind === "search" && field.reloads && field.initial !== values[field.name]
      ? { ...field, initial: values[field.name] ?? "", options: [] }
      : field,
  );
  const form = { ...reply.form, fields };
  const view = formView(form, formMemo(form, origin), slack.selects.now());
  try {
    // With the hash, a late update can't replace the answer to a form that was submitted meanwhile.
    await slack.clients.urgent.call("views.update", { view_id: change.view.id, hash: change.view.hash, view });
  } catch (error) {
    slack.log.warn("a form could not be updated", { why: failureText(toFailure(error)) });
  }
}

function formOrigin(
  slack: SlackContext,
  { userId, deliveryKey }: { readonly userId: string; readonly deliveryKey: string },
  { channelId, threadTs }: FormMemo,
): Origin {
  return { account: toAccount(userId, slack.home), channelId, threadTs, surface: "form", deliveryKey };
}
