// Uses the pickers of the open form for `npm run say`: lists their options, and turns names into their values.
import { elementsOf, type Found } from "../slack/block-ids.ts";
import type { LocalSlack } from "../slack/local-slack.ts";
import { objsOf, textOf } from "../slack/read.ts";
import type { Obj, User } from "../slack/records.ts";
import { people, type Step } from "./steps.ts";
import { formatOption } from "./text.ts";

export type Fields = Readonly<Record<string, string>>;

export function fieldOf(slack: LocalSlack, user: User, name: string): Found {
  const fields = elementsOf(objsOf(slack.openModalOf(user.id)?.view.blocks));
  const found = fields.find(({ block }) => block.block_id === name);
  if (found !== undefined) return found;
  const names = fields.map(({ block }) => textOf(block.block_id)).join(", ") || "none";
  throw new Error(`${user.name}'s form has no field ${name}. Its fields are: ${names}.`);
}

const ownOptions = (element: Obj): readonly Obj[] =>
  [element, ...objsOf(element.option_groups)].flatMap(({ options }) => objsOf(options));

export async function optionsOf(
  slack: LocalSlack,
  { user, field, query }: Extract<Step, { kind: "options" }>,
): Promise<readonly string[]> {
  const { element } = fieldOf(slack, user, field);
  const { options = [], problem } =
    element.type === "external_select"
      ? await slack.as(user.id).suggest("modal", field, query)
      : { options: ownOptions(element).filter((one) => formatOption(one).includes(query)), problem: undefined };
  if (problem !== undefined) throw new Error(problem);
  return options.length === 0 ? ["(no options)"] : options.map((one) => `${formatOption(one)} <${textOf(one.value)}>`);
}

/** Throws where a list has no such option, which Slack would not let anybody choose. */
export function asChosen(slack: LocalSlack, user: User, fields: Fields): Fields {
  const chosen = (name: string, value: string): string => {
    const { element } = fieldOf(slack, user, name);
    if (element.type === "conversations_select") return slack.channel(value)?.id ?? value;
    if (element.type === "users_select") return people.find((one) => one.name === value.replace("@", ""))?.id ?? value;
    const values = ownOptions(element).map((one) => textOf(one.value));
    if (value === "" || values.length === 0 || values.includes(value)) return value;
    throw new Error(`${name} has no option ${value}. Its options are: ${values.join(", ")}.`);
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, chosen(name, value)]));
}
