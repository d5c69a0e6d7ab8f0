// Serves the pickers of an open form: sends the options for a search, and lists a new target's revisions.

import { within } from "../../../core/async/within.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { failureOf, failureText } from "../failure.ts";
import { formView, maxSuggestedValue, slackOption } from "../render/form-view.ts";
import { limits } from "../render/limits.ts";
import { type FormMemo, formMemo, readFormMemo } from "../render/memo.ts";
import type { Ack, SlackContext } from "./context.ts";
import { accountOf } from "./decode.ts";
import { formValues } from "./form-input.ts";
import type { Incoming } from "./incoming.ts";

/** Slack waits three seconds. The lists of names give up after two, and then still bring what they have. */
const suggestMs = 2_300;

/** The typed text is always the last option, so an unlisted value or a slow list blocks nobody. */
export async function handleSuggestion(
  talk: SlackContext,
  { userId, metadata, field, query }: Extract<Incoming, { kind: "suggestion" }>,
  ack: Ack,
): Promise<void> {
  talk.selects.asked();
  const memo = readFormMemo(metadata);
  const { forms } = talk.surface;
  if (memo === null || forms === undefined) return ack({ options: [] });
  const typed = query.trim();
  const wanted = { verb: memo.verb, field, query: typed.slice(0, maxSuggestedValue) };
  const asked = forms.suggest(originOf(talk, { userId, deliveryKey: "" }, memo), wanted);
  const found = await within(talk.clock, suggestMs, asked, () => []);
  const own = typed === "" ? [] : [{ value: typed, label: typed, detail: "As typed" }];
  const fitting = found.filter(({ value }) => value.length <= maxSuggestedValue);
  const listed = [...Map.groupBy(fitting, ({ value }) => value).values()].flatMap((same) => same.slice(0, 1));
  const shown = listed.slice(0, limits.selectOptions - own.length);
  const others = own.filter(
    ({ value }) => value.length <= maxSuggestedValue && !shown.some((one) => one.value === value),
  );
  await ack({ options: [...shown, ...others].map(slackOption) });
}

export async function reloadForm(
  talk: SlackContext,
  change: Extract<Incoming, { kind: "form-change" }>,
): Promise<void> {
  const memo = readFormMemo(change.metadata);
  if (memo === null) return;
  const origin = originOf(talk, change, memo);
  const outdated = (memo.listedFor ?? []).map(({ field }) => [field, ""]);
  const values = { ...formValues(memo, change.values), ...Object.fromEntries(outdated) };
  const reply = await talk.surface.forms?.open({ origin, text: memo.text, document: null, values });
  if (reply?.kind !== "form") return;
  // A select keeps the person's choice through the update, so the list must be noted under that spelling.
  const fields = reply.form.fields.map((one) =>
    one.reloads && one.initial !== values[one.name] ? { ...one, initial: values[one.name] ?? "", options: [] } : one,
  );
  const form = { ...reply.form, fields };
  const view = formView(form, formMemo(form, origin), talk.selects.now());
  try {
    // With the hash, a late update can't replace the answer to a form that was submitted meanwhile.
    await talk.clients.urgent.call("views.update", { view_id: change.view.id, hash: change.view.hash, view });
  } catch (error) {
    talk.log.warn("a form could not be updated", { why: failureText(failureOf(error)) });
  }
}

function originOf(
  talk: SlackContext,
  { userId, deliveryKey }: { readonly userId: string; readonly deliveryKey: string },
  { channelId, threadTs }: FormMemo,
): Origin {
  return { account: accountOf(userId, talk.home), channelId, threadTs, surface: "form", deliveryKey };
}
