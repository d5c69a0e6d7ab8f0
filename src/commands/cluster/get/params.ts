// The parameters of `get`, which have kubectl's names.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import {
  type ArgsOf,
  flag,
  onOff,
  optionalWord,
  parsedFlag,
  parsedListFlag,
  parsedWord,
  wholeNumber,
} from "../../../core/verbs/params.ts";
import { parsePath } from "../../../kubernetes/jsonpath/parse.ts";
import { selectorParams } from "../../../kubernetes/selectors/typed.ts";
import { formatNames, readOutput, withoutShellQuoting } from "./output.ts";

export const maxObjects = 10_000;

const limitParam = { usage: "N", summary: "how many objects at most", min: 1, max: maxObjects };
const kindParam = { usage: "KIND[/NAME]", summary: "any kind the cluster knows, or several: deploy,sts" };

export const getParams = {
  kind: parsedWord(kindParam, readKinds),
  name: optionalWord({ usage: "NAME", summary: "one object, or several: cart-0,cart-1" }),
  cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
  allNamespaces: onOff("in all namespaces; short: -A"),
  namespace: flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }),
  ...selectorParams,
  wide: onOff("all columns"),
  limit: parsedFlag(limitParam, wholeNumber(limitParam)),
  output: parsedFlag({ usage: "FORMAT", summary: `${formatNames}; short: -o` }, readOutput),
  sortBy: parsedFlag({ usage: "PATH", summary: "a field, as .metadata.creationTimestamp" }, (text) =>
    parsePath(withoutShellQuoting(text)),
  ),
  showLabels: onOff("a column with all labels"),
  labelColumns: parsedListFlag(
    { usage: "LABELS", summary: "a column for each of these labels; short: -L" },
    readLabels,
  ),
  noHeaders: onOff("no line with the names of the columns"),
};

export type GetArgs = ArgsOf<typeof getParams>;

/** Whether the answer is the API server's table. */
export const isTable = ({ output }: GetArgs): boolean => output === undefined || output.format === "wide";

export const isWide = (args: GetArgs): boolean => args.wide || args.output?.format === "wide";

export const printsFields = (args: GetArgs): boolean => !isTable(args) && args.output?.format !== "name";

export const printsLabels = (args: GetArgs): boolean => args.showLabels || args.labelColumns !== undefined;

/** Whether the answer tells more of an object than the server's table does. */
export const usesFields = (args: GetArgs): boolean =>
  printsFields(args) || printsLabels(args) || args.sortBy !== undefined;

function readKinds(text: string): string | Refusal {
  if (text.split(",").every((item) => /^[^:/]+(?:\/[^/]+)?$/.test(item))) return text;
  const short = text
    .replace(/^[^:]*:/, "")
    .split("/")
    .slice(-2)
    .join("/")
    .replace(/^[,/]+|[,/]+$/g, "");
  return refuse(
    "bad-argument",
    `get takes KIND or KIND/NAME, not “${text}”.`,
    `Give namespace and cluster as flags: \`/ops get ${short || "pods"} -n NAMESPACE --cluster CLUSTER\``,
  );
}

const maxLabelColumns = 30;

function readLabels(text: string): readonly string[] | Refusal {
  const keys = text.split(",");
  if (keys.length <= maxLabelColumns) return keys;
  return refuse("too-long", `-L takes up to ${maxLabelColumns} labels.`, "For all of them, use --show-labels.");
}
