// Removes what Slack adds to a command's text: special spaces in pasted text, and the marks of its formats.

export const withPlainSpaces = (text: string): string => text.replaceAll(/\p{Zs}/gu, " ");

const quoted = /\$'(?:[^'\\]|\\.)*'|'[^']*'|"(?:[^"\\]|\\.)*"|\\./;
const code = /(?<ticks>```|`)(?<code>[^`]+)\k<ticks>/g;

/** Italic, bold or struck text begins and ends with a word. That leaves `__init__`, `_a, b_`, `count(*)` and `~/a ~/b` alone. */
const styled =
  /(?<![^\s=(,:])(?<mark>[_*~])(?!\k<mark>|(?<=_)\w{0,62}[^\W_],)(?=[\p{L}\p{N}/'"`_*~-]|\.\/)([^\n]{1,500}?)(?<![\s(]|\w\.)\k<mark>(?![^\s),;])/u;

const format = new RegExp(`${quoted.source}|${code.source}|${styled.source}`, "gsu");

/** Quotes keep their text, but for backticks in double quotes, which a shell would run. Formats can be nested. */
export function withoutFormats(text: string, depth = 3): string {
  return text.replace(format, (whole, _ticks, inCode?: string, _mark?: string, inStyle?: string) => {
    if (inStyle !== undefined) return depth === 0 ? inStyle : withoutFormats(inStyle, depth - 1);
    return inCode ?? (whole.startsWith('"') && !whole.includes("\\`") ? whole.replace(code, "$<code>") : whole);
  });
}

export const hasFormats = (text: string): boolean => withoutFormats(text) !== text;
