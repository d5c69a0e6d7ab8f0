// Parses the LogsQL that the bot writes, for the fake VictoriaLogs: filters, `or` in brackets, and pipes.
// Anything else is refused as the server does.

export type Row = Readonly<Record<string, string>>;

export interface ReadQuery {
  readonly fits: (row: Row) => boolean;
  /** Each with its words. */
  readonly pipes: readonly string[];
}

type Filter = ReadQuery["fits"];

/** Throws with the server's error message. */
export function readQuery(query: string): ReadQuery {
  const tokens = query.match(/"(?:[^"\\]|\\.)*"|[\w.@/-]+|\S/g) ?? [];
  let next = 0;
  const wrong = (why: string): Error =>
    new Error(`cannot parse \`query\` arg [${query}]: ${why}; context: [${tokens.slice(0, next).join("")}]`);
  const take = (wanted?: string): string => {
    const token = tokens[next] ?? "";
    if (token === "" || (wanted !== undefined && token !== wanted))
      throw wrong(`missing '${wanted ?? "word"}'; got "${token}"`);
    next += 1;
    return token;
  };
  const had = (token: string): boolean => {
    if (tokens[next] !== token) return false;
    next += 1;
    return true;
  };
  const word = (): string => {
    const token = take();
    if (token.startsWith('"') && token.length > 1) return JSON.parse(token) as string;
    if (/^[\w.@/-]+$/.test(token)) return token;
    throw wrong(`compound token cannot start with "${token}"; put it into quotes if needed`);
  };
  const list = (): readonly string[] => {
    take("(");
    const words = [word()];
    while (had(",")) words.push(word());
    take(")");
    return words;
  };
  const value = (field: string): Filter => {
    const said = (row: Row): string => row[field] ?? "";
    if (had("~")) {
      const written = word();
      const pattern = new RegExp(written.replace(/^\(\?i\)/, ""), written.startsWith("(?i)") ? "i" : "");
      return (row) => pattern.test(said(row));
    }
    if (had("*")) return (row) => said(row) !== "";
    if (had('""')) return (row) => said(row) === "";
    take("in");
    const words = list();
    return (row) => words.includes(said(row));
  };
  const one = (): Filter => {
    if (had("*")) return () => true;
    if (had("not")) {
      const inner = one();
      return (row) => !inner(row);
    }
    if (had("(")) {
      const inner = any();
      take(")");
      return inner;
    }
    const name = word();
    take(":");
    return value(name);
  };
  const all = (): Filter => {
    const filters = [one()];
    while (next < tokens.length && !["|", ")", "or"].includes(tokens[next] ?? "")) filters.push(one());
    return (row) => filters.every((fits) => fits(row));
  };
  const any = (): Filter => {
    const filters = [all()];
    while (had("or")) filters.push(all());
    return (row) => filters.some((fits) => fits(row));
  };
  const fits = any();
  const pipes = tokens.slice(next).join(" ").split("|").slice(1);
  if (next < tokens.length && tokens[next] !== "|") throw wrong(`unexpected token "${tokens[next]}"`);
  return { fits, pipes: pipes.map((pipe) => pipe.trim()) };
}
