// Finds the places where the formats of configuration files keep secrets, other than `name=value` and `name: value`.
import { commandSecretSpans } from "./command-secrets.ts";
import { messagesOfFile } from "./message-files.ts";
import { isHarmless, isPlainName, isSecretMetadata, isSecretName, maskStart, toSnakeCase } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

/** Every repetition is bounded or ends where the next match could begin, so the time is linear. */
const parts: Readonly<Record<string, string>> = {
  "^ ": String.raw`^[ \t#;]{0,80}`,
  " $": String.raw`[ \t]{0,40}(?:[;,]|[ \t]#|$)`,
  " +": String.raw`[ \t]{1,80}`,
  " *": String.raw`\s{0,80}`,
  // A Helm plan is stored with a tag in place of each XML `key`.
  NAME: String.raw`(?<name>[\w.:/$-]{2,100}|(?<=key=["'])\*{3}(?: \(\w{12}\))?)`,
  QUOTED: String.raw`(?<value>"(?:[^"\\\n]|\\.){1,4000}"|'(?:[^'\\\n]|\\.){1,4000}')`,
  WORD: String.raw`(?<value>"[^"\n]{1,4000}"|'[^'\n]{1,4000}'|[^\s"']\S{0,4000}?(?=[;,]?(?!\S)))`,
  TEXT: String.raw`\s{0,80}(?:<!\[CDATA\[)?(?<value>[^<\s][^<\n]{0,4000}?)(?:\]\]>)?(?:\r?\n\s{0,80})?<\/`,
};

/** Where a pattern has a NAME, it must be that of a secret. */
const formats = [
  // PHP, Python, Ruby, Lua, Erlang, HCL
  /[({] *(?:<<)?["':]?NAME["']?(?:>>)? *, *(?:<<)?QUOTED/,
  /(?<![\w.:/$-])NAME["']?\]? *(?:=>|:?=|[:(]) *(?:<<|[bru@[])?QUOTED/,
  /^ NAME +=[ ](?:<<-?[A-Z]{1,20}|"""|''') *(?<value>[^\s"']{1,4000})/,
  // XML of .NET, Spring, Java properties, Maven and property lists
  /\b(?:key|name)=["']NAME["'][^<>]{0,200}?\svalue=QUOTED/,
  /\bvalue=QUOTED[^<>]{0,200}?\s(?:key|name)=["']NAME["']/,
  /\b(?:key|name)=["']NAME["'][^<>/]{0,200}>(?: *<value>)?TEXT/,
  /(?:key|name)>NAME<\/[\w-]{3,30}> *<(?:string|[\w-]{0,20}value)>TEXT/,
  /<NAME(?:\s[^<>/]{0,200})?>TEXT/,
  /<NAME +value=QUOTED/,
  // Directives of Fluent Bit, nginx, Apache, HAProxy, OpenLDAP, Mosquitto and keepalived
  /^ (?:(?:set|SetEnv|Define|env|[\w-]{0,20}(?:header|param)(?: +set)?|http-request +\w{3}-header) +)?NAME(?: +|[ \t]{0,40}[=:][ \t]{0,40})(?!=)WORD $/,
  /\$(?=http_|arg_)NAME +!?= +QUOTED/,
  /\bstats +auth +[^\s:]{1,100}:WORD/,
  /\bBasic +(?<value>(?=[a-z+/]{0,40}[\d=])[a-z\d+/]{12,4000}={0,2})/,
  // HAProxy's users, netrc, fetchmail
  /\b(?:user|login|machine) +\S{1,200} +(?:groups +\S{1,200} +)?(?:insecure-)?password +WORD/,
  // Redis
  /[ \t][>#](?<=^ user [^\n]{1,400})(?<value>\S{1,4000})/,
  /^ sentinel +(?:auth-pass +\S{1,200}|sentinel-pass) +WORD/,
  // PgBouncer, pgpass, Postfix
  /^ "[^"\n]{1,100}" +(?<value>"(?:[^"\n]|""){1,4000}")(?: +"")? $/,
  /^ [\w.*/-]{1,253}:(?:\d{4,5}|\*):[a-z_*][\w.-]{0,63}:[a-z_*][\w.@-]{0,63}:(?<value>[^\r\n]{1,4000})/,
  /^ \[[\w.-]{1,253}\](?::\w{1,10})? +[^\s:]{1,200}:WORD/,
  // Hashes of passwords, as in htpasswd
  /(?<value>(?:\$(?:apr1|2[abxy]|[1567y]|argon2\w{1,2}|pbkdf2[\w-]{0,10})\$|\{(?:S?SHA\d{0,3}|S?MD5|CRYPT|PLAIN)\}|SCRAM-SHA-256\$)[\w$./+=,:]{8,400}(?<![,:]))/,
  // Kafka's JAAS, SNMP, strongSwan, BIND
  /\buser_(?<=LoginModule[^;]{1,600})[\w.-]{1,100}=QUOTED/,
  /^ (?:r[ow]community6?|com2sec +\S{1,100} +\S{1,100}) +WORD/,
  /\s(?:MD5|SHA|AES|DES)(?<=^ createUser [^\n]{1,300})[\d-]{0,4} +WORD/,
  /(?:: +(?:PSK|EAP|XAUTH)|[{;] +secret) +QUOTED/,
].map(({ source }) => source.replace(/\^ | [$+*]|NAME|QUOTED|WORD|TEXT/g, (part) => parts[part] ?? part));

let compiled: readonly RegExp[] | undefined;

const passwordName =
  /(?:passw(?:or)?d|(?<!by|com|proxy_|gi_|grpc_|memcached_)pass|pwd?|passphrase|passcode|secret|token|credentials?|(?:^|_)(?:psk|pin)|(?:api|shared|access|secret|license|auth)_?key)_?\d?_$/;

/** After a name such as `key` or `auth`, a word is most often a setting. */
function isSecretValue(name: string, value: string): boolean {
  if (name === "key" || isSecretMetadata(name) || /^\d{1,3}$|^\w+:\/\//.test(value)) return false;
  if (passwordName.test(toSnakeCase(name)) || name.startsWith("*")) return true;
  return isSecretName(name) && !value.split(/[ ,]|(?=[A-Z][a-z]{2})/).every(isPlainName);
}

/** A variable, a template, a call, a path or a bracket. */
const notLiteral =
  /^(?:(?:Bearer |Basic )?(?:\$[a-z_]+$|[$%#]\{|\*{3})|%\(?[\w()]+[%s]$|[a-z_.]{3,40}[([]["'$)]|\/[a-z]+(?:[/.]|$)|\W+$)/;

/** The spans come in no order. */
export function* formatSpans(text: string): Iterable<Span> {
  if (!/[\s"'<$:={]/.test(text)) return;
  yield* commandSecretSpans(text);

  const isMessage = messagesOfFile(text);
  compiled ??= formats.map((source) => new RegExp(source, "dgim"));
  // `matchAll` copies its pattern, which costs more than searching a short value.
  for (const format of compiled.filter((one) => text.search(one) !== -1))
    for (const { 0: whole, groups: { name, value: written = "" } = {}, indices } of text.matchAll(format)) {
      const quote = /^(["']).*\1$/.test(written) ? 1 : 0;
      const value = written.slice(quote, written.length - quote);
      if (name !== undefined && (!isSecretValue(name, value) || isMessage(name, value, 0))) continue;
      // `# Password hashing` is a heading, and `secret: db-login` has the rules of all assignments.
      if (/^\s*[#;]|^[^\s:=]*secrets?:/i.test(whole.trimStart()) && quote === 0 && isPlainName(value)) continue;
      if (isHarmless(value) || maskStart.test(value) || value.endsWith("***") || notLiteral.test(value)) continue;
      const start = (indices?.groups?.value?.[0] ?? 0) + quote;
      yield { start, end: start + value.length };
    }
}
