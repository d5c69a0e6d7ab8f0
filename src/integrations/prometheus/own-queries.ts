// Validates the PromQL templates in the configuration, and fills in the namespace, workload and pods as strings.

import * as s from "../../core/config/settings.ts";
import { isJsonObject } from "../../core/json/json.ts";
import type { Place } from "./place.ts";
import { escapeText, quote } from "./text.ts";

const variables = ["namespace", "workload", "pods"] as const;
type Variable = (typeof variables)[number];

/** Comments, strings in their three kinds of quotes, and variables outside of them. */
const pieces = /#[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|\$\w+/gs;
const variablePattern = new RegExp(`\\$(${variables.join("|")})\\b`, "g");

const template = s.kind<string>({ type: "string", minLength: 1, maxLength: 4_000 });

export const ownQueries = s.map(
  "Queries that people can ask for by name, as in `metrics NAME checkout`. In their strings, `$namespace`, `$workload` and `$pods` are what was asked about; `$pods` is a pattern, for `=~`.",
  template("PromQL.", { examples: ['sum(queue_depth{namespace="$namespace",pod=~"$pods"})'] }),
  {
    default: {},
    check: (written) =>
      Object.entries(isJsonObject(written) ? written : {}).flatMap(([name, query]) => [
        ...(/^[A-Za-z](?:[\w-]{0,60}\w)?$/.test(name)
          ? []
          : [problem(name, "A name has letters, digits, - and _ only.", name)]),
        ...findQueryProblems(String(query)).map((fault) => problem(name, fault.message, fault.actual)),
      ]),
  },
);

const problem = (name: string, message: string, actual: string): s.Problem => ({ path: [name], message, actual });

function findQueryProblems(query: string): readonly { readonly message: string; readonly actual: string }[] {
  return [...query.matchAll(pieces)].flatMap(([piece]) => {
    if (piece.startsWith("`") && piece.search(variablePattern) !== -1)
      return [{ message: "Nothing is put into text in backticks. Write it in double quotes.", actual: piece }];
    if (!piece.startsWith("$") || isVariable(piece.slice(1))) return [];
    return [
      { message: `Only ${variables.map((variable) => `$${variable}`).join(", ")} can be put in.`, actual: piece },
    ];
  });
}

const isVariable = (name: string): name is Variable => variables.some((variable) => variable === name);

/** True if the query uses `$workload`, and so cannot run on a whole namespace. */
export const needsWorkload = (query: string): boolean => /\$workload\b/.test(query);

export function fillTemplate(query: string, { namespace, workload, pods }: Place): string {
  const values: Readonly<Record<Variable, string>> = { namespace, workload: workload ?? "", pods: pods ?? ".*" };
  return query.replaceAll(pieces, (piece) => {
    const [first] = piece;
    if (first === "$") return isVariable(piece.slice(1)) ? quote(values[piece.slice(1) as Variable]) : piece;
    if (first !== '"' && first !== "'") return piece;
    return piece.replaceAll(variablePattern, (_whole, name: Variable) => escapeText(values[name], first));
  });
}
