// Evaluates the bot's queries for the fake Elasticsearch, on fields mapped as keyword, as text or as both.
import { type Json, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";

/** `dynamic` is text with a `.keyword` beside it, as in an index without a template. */
export type Mapping = "keyword" | "dynamic" | "text";

export interface Document {
  readonly mapping: Mapping;
  readonly source: Readonly<Record<string, string | number>>;
}

type Fits = (document: Document) => boolean;

/** undefined where the index or the document has no such field. */
export function fieldOf({ mapping, source }: Document, field: string): string | undefined {
  const value = source[mapping === "dynamic" ? field.replace(/\.keyword$/, "") : field];
  return value === undefined ? undefined : String(value);
}

/** The terms that the index makes of a text in this field. */
function termsOf({ mapping }: Document, field: string, text: string | undefined): readonly string[] {
  if (text === undefined) return [];
  return mapping === "keyword" || field.endsWith(".keyword") ? [text] : tokenize(text);
}

/** Throws for a query type that the server does not know. */
export function compileQuery(query: Json): Fits {
  const [[kind, inner] = ["", null]] = Object.entries(mapAt(query));
  const [[field, value] = ["", null]] = Object.entries(mapAt(inner));
  const terms = (document: Document) => termsOf(document, field, fieldOf(document, field));
  switch (kind) {
    case "bool":
      return boolOf(inner);
    case "exists":
      return (document) => fieldOf(document, textAt(inner, "field")) !== undefined;
    case "terms":
      return (document) => terms(document).some((term) => listAt(value ?? []).includes(term));
    case "regexp": {
      const pattern = new RegExp(`^(?:${String(value)})$`);
      return (document) => terms(document).some((term) => pattern.test(term));
    }
    case "match":
      return (document) => {
        const wanted = termsOf(document, field, textAt(value, "query"));
        return wanted.length > 0 && wanted.every((term) => terms(document).includes(term));
      };
    case "range":
      return ({ source }) =>
        Number(source[field]) >= numberAt(value, 0, "gte") && Number(source[field]) < numberAt(value, 0, "lt");
    case "multi_match": {
      const words = tokenize(textAt(inner, "query"));
      return ({ source }) =>
        words.length > 0 && ` ${tokenize(String(source.message)).join(" ")} `.includes(` ${words.join(" ")} `);
    }
    default:
      throw new Error(`unknown query [${kind}]`);
  }
}

function boolOf(inner: Json): Fits {
  const read = (key: string) => listAt(inner, key).map(compileQuery);
  const [all, any, none] = [[...read("filter"), ...read("must")], read("should"), read("must_not")];
  return (document) => {
    const holds = (fits: Fits): boolean => fits(document);
    return all.every(holds) && (any.length === 0 || any.some(holds)) && !none.some(holds);
  };
}

/** Splits a text roughly as the standard analyzer does. */
const tokenize = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? [];
