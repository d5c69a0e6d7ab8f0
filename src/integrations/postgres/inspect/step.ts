// Says what one operation on one relation sets off: triggers, rules, expressions, and operations on other relations.

import type { SqlTable } from "../../../core/sql/input.ts";
import type { ForeignKey, Part, Relation, Trigger } from "./catalog.ts";
import { findSetColumns } from "./plain-triggers.ts";

export interface Use {
  readonly id: string;
  readonly operation: SqlTable["operation"];
  /** Those that an update sets. Null: any. */
  readonly columns: readonly string[] | null;
  readonly hasCascade?: boolean;
  /** An insert that gives a value to every column but the generated ones. */
  readonly setsAll?: true;
  /** A partition goes by its table's name. Partitions come and go by themselves, and must not void an approval. */
  readonly partitionOf?: string;
  /** What leads to it, as the start of its line on the card. */
  readonly cause?: string;
}

export interface CodeUse {
  /** Of a function. */
  readonly id: string;
  /** Empty if the statement names it. */
  readonly place: string;
  /** `plan`: only the planner may call it, for an expression that this operation does not compute. */
  readonly when: "plan" | "run" | "both";
  readonly isEventTrigger?: boolean;
}

export interface Step {
  readonly next: readonly Use[];
  readonly effects: readonly string[];
  readonly hasTriggers: boolean;
  readonly hasRowSecurity: boolean;
  readonly rules: readonly string[];
  readonly code: readonly CodeUse[];
  readonly definitions: readonly string[];
  readonly madeTypes: readonly string[];
  readonly readTypes: readonly string[];
}

type ByOperation<T> = Readonly<Partial<Record<Use["operation"], T>>>;

/** The bits of `tgtype`, from pg_trigger.h, and the values of `ev_type`. */
const triggerEvents: ByOperation<number> = { insert: 4, delete: 8, update: 16, truncate: 32 };
const beforeBit = 2;
const ruleEvents: ByOperation<string> = { update: "2", insert: "3", delete: "4" };

const overlaps = (columns: Use["columns"], others: readonly (string | null)[]): boolean =>
  columns === null || others.some((name) => name === null || columns.includes(name));

export function takeStep(use: Use, relation: Relation): Step {
  const name = use.partitionOf ?? relation.name;
  const set = use.columns && [...use.columns, ...relation.generated];
  const triggers = relation.triggers
    .filter(({ type }) => (type & (triggerEvents[use.operation] ?? 0)) !== 0)
    .filter(({ columns }) => use.operation !== "update" || columns.length === 0 || overlaps(set, columns))
    .map((trigger) => ({ ...trigger, sets: findSetColumns(trigger, use.operation) }));
  const setsAny = triggers.some(({ type, sets }) => sets === null && (type & beforeBit) !== 0);
  const changed = { ...use, columns: set && !setsAny ? [...set, ...triggers.flatMap(({ sets }) => sets ?? [])] : null };
  const rules = relation.rules.filter(({ event }) => event === ruleEvents[use.operation]);
  const running = relation.parts.filter((part) => isComputed(part, changed, relation));
  const queries = running.filter(({ kind }) => kind === "query" || kind === "policy");
  const hasRowSecurity = relation.hasRowSecurity && use.partitionOf === undefined;
  return {
    next: [
      ...childUses(use, relation, name),
      ...queries.flatMap((part) => queryUses(use, part, relation)),
      ...relation.keys.flatMap((key) => cascadeUses(changed, key, name)),
    ],
    effects: [
      ...triggers.map((trigger) => formatTrigger(trigger, name)),
      ...rules.map((rule) => `Rule ${rule.name} on ${name} rewrites it`),
      ...(hasRowSecurity ? [`Row security on ${name} can hide rows`] : []),
    ],
    hasTriggers: triggers.length > 0,
    hasRowSecurity,
    rules: rules.map((rule) => `rule ${rule.name} on ${name}`),
    code: [
      ...triggers.flatMap((trigger) => triggerCode(trigger, name)),
      ...relation.parts.flatMap((part) => partCode(part, name, running.includes(part) ? "both" : "plan")),
    ],
    definitions: [...triggers, ...rules, ...queries].map(({ definition }) => `${name} ${definition}`),
    madeTypes: running.flatMap(({ types }) => types),
    readTypes: [relation.rowType, ...relation.parts.flatMap(({ types }) => types)],
  };
}

function isComputed({ kind, column }: Part, { operation, columns, setsAll }: Use, { generated }: Relation): boolean {
  if (kind === "default" && setsAll) return generated.includes(column ?? "");
  if (kind === "query" || kind === "policy") return operation === "select" || operation in ruleEvents;
  if (kind === "default" && operation === "update") return overlaps(columns, [column]);
  return kind !== "statistics" && (operation === "insert" || operation === "update");
}

function partCode({ kind, functions }: Part, table: string, when: CodeUse["when"]): readonly CodeUse[] {
  return kind === "default" && when === "plan"
    ? []
    : functions.map((id) => ({ id, place: `${kind} of ${table}`, when }));
}

type FiredTrigger = Trigger & { readonly sets: readonly string[] | null };

function triggerCode(trigger: FiredTrigger, table: string): readonly CodeUse[] {
  const others = trigger.functions.filter((id) => id !== trigger.function);
  const ids = trigger.sets === null ? [trigger.function, ...others] : others;
  return ids.map((id) => ({ id, place: `trigger ${trigger.name} on ${table}`, when: "run" }));
}

function formatTrigger({ name, isDeferred, sets }: FiredTrigger, table: string): string {
  if (sets === null) return `Trigger ${name} on ${table} runs${isDeferred ? " before the commit" : ""}`;
  return `Trigger ${name} on ${table} ${sets.length === 0 ? "sets nothing" : `only sets ${sets.join(", ")}`}`;
}

function childUses({ operation, columns, hasCascade, setsAll }: Use, relation: Relation, name: string): readonly Use[] {
  const isPartitioned = relation.kind === "p";
  if (operation === "create" || (operation === "insert" && !isPartitioned)) return [];
  // An update of the partition key deletes the row from one partition, and inserts it into another.
  const mayMove = isPartitioned && operation === "update" && overlaps(columns, relation.partitionKey);
  const operations = mayMove ? (["update", "delete", "insert"] as const) : [operation];
  const shared = {
    columns,
    ...(hasCascade && { hasCascade }),
    ...(setsAll && { setsAll }),
    ...(isPartitioned && { partitionOf: name }),
  };
  return relation.children.flatMap((id) => operations.map((one) => ({ ...shared, id, operation: one })));
}

/** The catalog does not say which of a view's tables takes a write, so each counts. */
function queryUses({ id: own, operation, columns }: Use, { kind, relations }: Part, view: Relation): readonly Use[] {
  const others = relations.filter((id) => id !== own);
  if (kind === "policy" || operation === "select")
    return others.map((id) => ({ id, operation: "select", columns: null }));
  const cause = `View ${view.name} can pass the ${operation} to`;
  return others.map((id) => ({
    id,
    operation,
    columns: operation === "update" ? columnsBehind(view, id, columns) : null,
    cause,
  }));
}

/** A trigger or rule on the view can set any. */
function columnsBehind({ origins = [], triggers, rules }: Relation, id: string, set: Use["columns"]): Use["columns"] {
  const behind = origins.filter(({ table, column }) => table === id && set?.includes(column));
  const isKnown = behind.length > 0 && set?.every((name) => behind.some(({ column }) => column === name));
  return isKnown && triggers.length + rules.length === 0 ? behind.map(({ origin }) => origin) : null;
}

function cascadeUses({ operation, columns, hasCascade }: Use, key: ForeignKey, name: string): readonly Use[] {
  const id = key.table;
  if (operation === "truncate" && hasCascade)
    return [{ id, operation, columns: null, hasCascade, cause: `Cascade: emptying ${name} empties` }];
  const isKeyChanged = operation === "update" && overlaps(columns, key.referenced);
  const action = operation === "delete" ? key.onDelete : isKeyChanged ? key.onUpdate : "";
  if (key.isUnenforced || !["c", "n", "d"].includes(action)) return [];
  const start = `Cascade: ${operation === "delete" ? "a delete from" : "a changed key in"} ${name}`;
  return action === "c" && operation === "delete"
    ? [{ id, operation, columns: null, cause: `${start} deletes from` }]
    : [{ id, operation: "update", columns: key.columns, cause: `${start} updates` }];
}
