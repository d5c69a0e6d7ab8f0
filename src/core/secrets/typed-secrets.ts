// Finds credentials that a line of text gives to a name, however broken the line's syntax is.

import { secretCertainty } from "./secret-names.ts";
import { isSecretSetting } from "./secret-settings.ts";
import { findNamedSecrets, findSecretValues, findShapes } from "./secret-values.ts";

/** `exec` before a KEY=VALUE of a named command. The text after its dashes has checks of its own. */
export const execWithValues = /(?<![\w-])exec\s(?=(?:(?!\s--\s)[^=]){1,400}=)/i;

/** Whether the text may be meant to set a variable or a key. A container may well be called `token`. */
export const mentionsSetting = (text: string): boolean =>
  /(?<![\w-])(?:set(?:env|config|[\s-](?!image\b))|env\s|config\s)/i.test(text) || execWithValues.test(text);

/** `KEY=VALUE`, also with spaces around the sign, or with a quote that is never closed. */
const assignment =
  /(?<![\w.-])([\w.-]{1,253})[`*"']?\s{0,3}=(?:\s{1,3}(?!-|[\w.-]{1,253}(?:=|-\s|-$)|because\b|for\b))?(?:\$?["'`“‘]{1,3}([^"'`”’]*)|([^\s"`”]*))/g;
/** `DB_PASSWORD pear`, `DB_PASSWORD: pear` and `DB_PASSWORD to pear`. */
const spoken =
  /(?<![\w.-]|keys[ =]|,)([A-Z][A-Z\d_]{3,80})(?=:? +(?:to +)?(?!-|(?:on|in|of|to|for|from|and|with|because)\b|[\w.-]{1,253}(?:=|-\s|-$))([^\s=]{1,200}))/g;

/** Describes each finding without its value. */
export function findTypedSecrets(text: string): readonly string[] {
  const prefixes = ["", ...(/prefix[\s=]{1,3}["'`“‘]?([\w.-]{1,253})/.exec(text)?.slice(1) ?? [])];
  const assigned = [...text.matchAll(assignment)].flatMap(([, key = "", quoted, bare = ""]) => {
    // `--secret=db` names a Secret, and `--password=pear` holds one.
    const isOption = key.startsWith("-") && secretCertainty(key) !== "always";
    const names = isOption ? ["an option"] : prefixes.map((prefix) => prefix + key);
    return names.flatMap((name) => findSecretValues({ key: name, value: quoted ?? bare }));
  });
  if (assigned.length > 0) return assigned;
  const names = [
    ...[...text.matchAll(spoken)].flatMap(([, key = "", value = ""]) => (isSecretSetting(key, value) ? [key] : [])),
    // JSON with spaces and no quotes around it.
    ...findNamedSecrets(text).flatMap(({ name, start }) => (text[start - 1] === '"' ? [name] : [])),
  ];
  const shapes = findShapes(text);
  return shapes.length > 0 ? shapes : names.map((name) => `the value of ${name}`);
}
