// Writes a value as a YAML scalar in the style of the one that it replaces. A text stays a text in YAML 1.1 and 1.2.
import type { YamlScalar } from "../../../core/ports/yaml-outline.ts";
import type { Scalar } from "../../../kubernetes/locate/assignments.ts";

const plainPattern = /^(?:[\w/]|-{1,2}\w)[\w./:@+=-]*(?: [\w./@+=-]+)*$/;
const keywordPattern = /^(?:y|n|yes|no|on|off|true|false|null)$/i;
/** Numbers in any base, also base 60, and dates. */
const numberOrDatePattern =
  /^-?(?:0_*[xob][\da-f_]+|\d[\d_]*(?:\.[\d_]*)?(?:e[-+_\d]+)?|\d[\d_]*(?::\d+)+(?:\.\d*)?|\d{4}-\d\d?-\d\d?(?:[t ].*)?)$/i;

const isPlain = (text: string): boolean =>
  plainPattern.test(text) && !/:( |$)/.test(text) && !keywordPattern.test(text) && !numberOrDatePattern.test(text);

/** Returns null if the style can't hold the value. */
export function scalarText(value: Scalar, style: YamlScalar["style"]): string | null {
  if (style === "fixed") return null;
  if (style === "block") return typeof value === "string" && /^[!-~]([ -~]*[!-~])?$/.test(value) ? value : null;
  if (typeof value !== "string") return String(value);
  if (style === "single" && /^[ -~]*$/.test(value)) return `'${value.replaceAll("'", "''")}'`;
  if (style !== "double" && isPlain(value)) return value;
  // JSON leaves these as they are, and YAML takes them for line ends or forbids them.
  const escaped = (found: string) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(value).replaceAll(/[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g, escaped);
}
