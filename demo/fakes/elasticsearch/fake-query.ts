// Evaluates the bot's queries for the fake Elasticsearch.
import { type Json, listAt, mapAt, numberAt, textAt } from "../../../src/core/json/json.ts";
import { literalPattern } from "../../../src/integrations/system/log-search.ts";
import { analyzed, type Document, termsOf } from "./fake-index.ts";

type Fits = (document: Document) => boolean;

/** Throws for a query type that the server does not know or allow. */
export function compileQuery(query: Json, allowsExpensive: boolean): Fits {
  const [[kind, inner] = ["", null]] = Object.entries(mapAt(query));
  const [[field, value] = ["", null]] = Object.entries(mapAt(inner));
  switch (kind) {
    case "bool":
      return boolOf(inner, allowsExpensive);
    case "match_none":
      return () => false;
    case "exists":
      return (document) => hasField(document, textAt(inner, "field"));
    case "terms":
      return (document) => termsOf(document, field).some((term) => listAt(value).includes(term));
    case "regexp":
    case "wildcard": {
      if (!allowsExpensive)
        throw new Error(`[${kind}] queries cannot be executed when 'search.allow_expensive_queries' is set to false.`);
      const written = typeof value === "string" ? value : textAt(value, "value");
      const source = kind === "regexp" ? written : written.split("*").map(literalPattern).join(".*");
      const pattern = new RegExp(`^(?:${source})$`, mapAt(value).case_insensitive === true ? "is" : "s");
      return (document) => termsOf(document, field).some((term) => pattern.test(term));
    }
    case "match": {
      const wantedIn = analyzerOf(textAt(value, "query"));
      return (document) => {
        const wanted = wantedIn(document, field);
        return wanted.length > 0 && wanted.every((term) => termsOf(document, field).includes(term));
      };
    }
    case "range":
      return ({ values }) => {
        const atMs = Number(values.get(field)?.[0]);
        return atMs >= numberAt(value, 0, "gte") && atMs < numberAt(value, 0, "lt");
      };
    case "multi_match":
      return multiMatchOf(inner);
    default:
      throw new Error(`unknown query [${kind}]`);
  }
}

const hasField = (document: Document, field: string): boolean =>
  document.types.get(field) === "text" ? document.values.has(field) : termsOf(document, field).length > 0;

/** Returns the terms that a field makes of the text. They depend on its type alone. */
function analyzerOf(text: string) {
  const byType = new Map<string | undefined, readonly string[]>();
  return (document: Document, field: string): readonly string[] => {
    const type = document.types.get(field);
    const terms = byType.get(type) ?? analyzed(document, field, text);
    byType.set(type, terms);
    return terms;
  };
}

function multiMatchOf(match: Json): Fits {
  const [fields, wantedIn] = [listAt(match, "fields").map(String), analyzerOf(textAt(match, "query"))];
  const isPhrase = textAt(match, "type") === "phrase";
  return (document) =>
    fields.some((field) => {
      const [terms, wanted] = [termsOf(document, field), wantedIn(document, field)];
      if (!isPhrase) return wanted.some((term) => terms.includes(term));
      return wanted.length > 0 && `\n${terms.join("\n")}\n`.includes(`\n${wanted.join("\n")}\n`);
    });
}

function boolOf(inner: Json, allowsExpensive: boolean): Fits {
  const read = (key: string) => listAt(inner, key).map((one) => compileQuery(one, allowsExpensive));
  const [all, any, none] = [read("filter"), read("should"), read("must_not")];
  return (document) => {
    const holds = (fits: Fits): boolean => fits(document);
    return all.every(holds) && (any.length === 0 || any.some(holds)) && !none.some(holds);
  };
}
