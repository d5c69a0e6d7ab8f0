// Scenario helpers that open a form, read its fields and options, and submit it.
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import { objOf, objsOf, textOf } from "../../demo/slack/read.ts";
import type { Obj } from "../../demo/slack/records.ts";
import { messageText } from "./chat.ts";

export async function closeForms(slack: LocalSlack, user: string): Promise<void> {
  while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
}

/** Types `/ops text`, and waits for the form. */
export async function openFormOf(slack: LocalSlack, user: string, text: string): Promise<void> {
  await closeForms(slack, user);
  const before = slack.ephemerals(user).length;
  await slack.as(user).command("#general", "/ops", text);
  const first = await slack.waitUntil(() => slack.openModalOf(user) ?? slack.ephemerals(user)[before], text, 60_000);
  if ("view" in first) return;
  // On a busy machine the trigger expires, and a button opens the form.
  const button = /"action_id":"(cs:open-form:[0-9:]+)"/.exec(JSON.stringify(first.blocks))?.[1];
  if (button === undefined) throw new Error(`${text} opens no form: ${messageText(first)}`);
  await slack.as(user).click(first, button);
  await slack.waitForModal(user);
}

const blocksOf = (slack: LocalSlack, user: string): readonly Obj[] => objsOf(slack.openModalOf(user)?.view.blocks);

export interface ShownField {
  readonly label: string;
  readonly type: string;
  readonly actionId: string;
  readonly isRequired: boolean;
  readonly initial: string;
  readonly options: readonly string[];
}

export const optionText = ({ text, description }: Obj): string =>
  [text, description].flatMap((one) => (one === undefined ? [] : [textOf(objOf(one).text)])).join(" / ");

export function fieldsOf(slack: LocalSlack, user: string): Readonly<Record<string, ShownField>> {
  const inputs = blocksOf(slack, user).filter(({ type }) => type === "input");
  return Object.fromEntries(
    inputs.map((block) => {
      const element = objOf(block.element);
      const options = [element, ...objsOf(element.option_groups)].flatMap((holder) => objsOf(holder.options));
      const field: ShownField = {
        label: textOf(objOf(block.label).text),
        type: textOf(element.type),
        actionId: textOf(element.action_id),
        isRequired: block.optional !== true,
        initial: textOf(element.initial_value ?? element.initial_user ?? objOf(element.initial_option).value),
        options: options.map(optionText),
      };
      return [textOf(block.block_id), field];
    }),
  );
}

/** The values that a picker offers for a search. */
export async function search(slack: LocalSlack, user: string, field: string, query = ""): Promise<readonly string[]> {
  const { options = [] } = await slack.as(user).suggest("modal", field, query);
  return options.map(({ value }) => textOf(value));
}

/** Chooses a value that other fields depend on, and waits for the updated form. */
export async function choose(slack: LocalSlack, user: string, field: string, value: string): Promise<void> {
  const before = slack.openModalOf(user)?.hash;
  await slack.as(user).click("modal", fieldsOf(slack, user)[field]?.actionId ?? "", { blockId: field, value });
  await slack.waitUntil(() => slack.openModalOf(user)?.hash !== before || undefined, "the updated form", 60_000);
}

/** The errors by field, whether they came at once or late, and else the text of the view that followed. */
export async function submitForm(
  slack: LocalSlack,
  user: string,
  fields: Readonly<Record<string, string>>,
): Promise<{ readonly errors: Readonly<Record<string, string>>; readonly answer: string }> {
  const { errors } = await slack.as(user).submit(fields);
  if (errors !== undefined) return { errors, answer: "" };
  const isBusy = (): boolean => objOf(slack.openModalOf(user)?.view.title).text === "In progress";
  await slack.waitUntil(() => !isBusy() || undefined, "an answer in the form", 60_000);
  const blocks = blocksOf(slack, user);
  const late = blocks.flatMap(({ block_id, elements }) => {
    const field = /^error:(.+)/.exec(textOf(block_id))?.[1];
    return field === undefined ? [] : [[field, textOf(objsOf(elements)[0]?.text).replace("⛔ ", "")]];
  });
  return { errors: Object.fromEntries(late), answer: late.length > 0 ? "" : messageText({ text: "", blocks }) };
}
