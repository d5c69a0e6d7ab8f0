// Reads a pattern of psql, such as `shop.order*` or `"Orders"`, and writes the conditions that it stands for.

export interface Pattern {
  /** Regular expressions, as SQL literals. */
  readonly schema: string | null;
  readonly name: string;
  readonly hasWildcard: boolean;
}

const part = String.raw`(?:"[^"\\]+"|[\p{L}\p{N}_$*?-])+`;
const dotted = new RegExp(`^(?:(${part})\\.)?(${part})$`, "u");

/** Null for a regular expression, a variable or a database's name, which psql would also take. */
export function readPattern(text: string): Pattern | null {
  const [, schema, name] = dotted.exec(text) ?? [];
  if (name === undefined) return null;
  return {
    schema: schema === undefined ? null : toLiteral(schema),
    name: toLiteral(name),
    hasWildcard: /[*?]/.test(text),
  };
}

function toLiteral(text: string): string {
  const expression = text.replace(/"((?:[^"]|"")+)"|[A-Z*?$]/g, (found, quoted: string | undefined) => {
    if (quoted !== undefined) return quote(quoted.replaceAll('""', '"'));
    return found === "*" ? ".*" : found === "?" ? "." : quote(found.toLowerCase());
  });
  return `'^${expression.replaceAll("'", "''")}$'`;
}

const quote = (text: string): string => text.replace(/[|*+?()[\]{}.^$]/g, "\\$&");

export interface Wanted {
  readonly pattern: Pattern | null;
  /** `S` */
  readonly withSystem: boolean;
  /** `+` */
  readonly isVerbose: boolean;
}

export const isNamed = ({ pattern }: Wanted, column: string): string =>
  pattern === null ? "true" : `${column} ~ ${pattern.name}`;

/** As in psql, a pattern also finds the system's objects. */
export const isListed = ({ pattern, withSystem }: Wanted, column: string): string =>
  pattern !== null || withSystem ? "true" : `${column} !~ '^(pg_|information_schema$)'`;

/** For a query that joins pg_namespace. Without a schema, the condition `isVisible` decides. */
export function isMatch(wanted: Wanted, column: string, isVisible: string): string {
  const schema = wanted.pattern?.schema ?? null;
  return [
    isNamed(wanted, column),
    isListed(wanted, "nspname"),
    schema === null ? isVisible : `nspname ~ ${schema}`,
  ].join(" AND ");
}
