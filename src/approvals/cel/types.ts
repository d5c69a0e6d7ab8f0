// Declares the variables that CEL conditions may use, and their types.

/** A kind of string with a known list of values. A comparison with any other value is a mistake. */
export type Domain =
  | "verb"
  | "action"
  | "assurance"
  | "group"
  | "schedule"
  | "system"
  | "cluster"
  | "environment"
  | "risk"
  | "weekday"
  | "operation"
  | "argument"
  | "calendar"
  | "credential"
  | "kind"
  | "role"
  | "database"
  | "sql";

/** Arguments whose values come from a known list. */
export const argumentDomains: Readonly<Record<string, Domain>> = Object.assign(
  Object.create(null) as Record<string, Domain>,
  { role: "role", as: "credential", cluster: "cluster", schedule: "schedule", calendar: "calendar" } as const,
);

export type CelType =
  | { readonly kind: "bool" }
  | { readonly kind: "int" }
  /** `isTyped`: an argument, which holds whatever somebody typed. */
  | { readonly kind: "text"; readonly domain?: Domain; readonly isTyped?: true }
  | { readonly kind: "list"; readonly of: CelType }
  /** A map from strings to strings. */
  | { readonly kind: "map" }
  | { readonly kind: "object"; readonly fields: Readonly<Record<string, CelType>> }
  /** The type of an empty list's elements, and of an expression that already has an error. It fits any type. */
  | { readonly kind: "open" };

export const bool: CelType = { kind: "bool" };
export const int: CelType = { kind: "int" };
export const text: CelType = { kind: "text" };
const map: CelType = { kind: "map" };
export const anyType: CelType = { kind: "open" };
export const listOf = (element: CelType): CelType => ({ kind: "list", of: element });
const enumOf = (domain: Domain): CelType => ({ kind: "text", domain });
export const argumentType = (domain: Domain): CelType => ({ kind: "text", domain, isTyped: true });
const objectType = (fieldTypes: Readonly<Record<string, CelType>>): CelType => ({
  kind: "object",
  fields: Object.assign(Object.create(null) as Record<string, CelType>, fieldTypes),
});

const replicas = objectType({ before: int, after: int });
const place = objectType({
  cluster: enumOf("cluster"),
  environment: enumOf("environment"),
  namespace: text,
  kind: enumOf("kind"),
  name: text,
  labels: map,
  operation: enumOf("operation"),
  sql: enumOf("sql"),
  replicas,
});

const person = {
  userId: text,
  subject: text,
  groups: listOf(enumOf("group")),
  assurance: enumOf("assurance"),
  onCall: listOf(enumOf("schedule")),
};

/** Everything that an expression may name; `environment.ts` gives the values, docs/policy/policy.md the meanings. */
export const variableTypes: Readonly<Record<string, CelType>> = Object.assign(
  Object.create(null) as Record<string, CelType>,
  {
    verb: enumOf("verb"),
    typed: enumOf("verb"),
    action: enumOf("action"),
    args: map,
    who: objectType({ ...person, agent: bool, client: text }),
    beneficiary: objectType(person),
    places: listOf(place),
    place,
    risks: listOf(enumOf("risk")),
    plan: objectType({ objects: int, namespaces: int, deletions: int, rows: int, replicas }),
    now: objectType({ date: text, weekday: enumOf("weekday"), hour: int, minute: int, zone: text }),
    reason: text,
  },
);

export function formatCelType(type: CelType): string {
  switch (type.kind) {
    case "bool":
      return "true or false";
    case "int":
      return "a whole number";
    case "text":
      return "a text";
    case "list":
      return "a list";
    case "map":
      return "a map of texts";
    case "object":
      return `a thing with the fields ${Object.keys(type.fields).join(", ")}`;
    case "open":
      return "anything";
    default:
      return type satisfies never;
  }
}

/** Whether values of the two can be compared with each other. */
export function areComparable(a: CelType, b: CelType): boolean {
  if (a.kind === "open" || b.kind === "open") return true;
  if (a.kind === "list" && b.kind === "list") return areComparable(a.of, b.of);
  return a.kind === b.kind;
}
