// Says by their names which columns may hold a secret or a card number, and which form a table of names and values.

import { secretCertainty, toSnakeCase } from "../secrets/secret-names.ts";

export const isNameColumn = (name: string): boolean =>
  /(?:^|_)(?:name|key|k|setting|option|param|parameter|property|variable)_$/.test(toSnakeCase(name));

export const isValueColumn = (name: string): boolean => /(?:^|_)(?:value|val|v)_/.test(toSnakeCase(name));

/** Whether the text names a secret, as `smtp_password` does and a sentence does not. */
export const namesSecret = (text: string): boolean => /^\S{1,120}$/.test(text) && secretCertainty(text) !== "never";

export const isCardColumn = (name: string): boolean =>
  /(?:^|_)(?:(?:credit|debit)?card|cc|pan)_?(?:number|num|no|nr)?_$/.test(toSnakeCase(name));

export const isSensitiveColumn = (name: string): boolean => secretCertainty(name) !== "never" || isCardColumn(name);

/** By its length and its check digit (ISO/IEC 7812). One in ten other numbers passes too, so ask `isCardColumn` first. */
export function hasCardNumber(text: string): boolean {
  return (text.match(/\b[2-6](?:[ -]?\d){12,18}\b/g) ?? []).some((number) => {
    const digits = [...number.replaceAll(/\D/g, "")].map(Number).toReversed();
    const weighted = digits.map((digit, at) => (at % 2 === 0 ? digit : digit * 2 - (digit > 4 ? 9 : 0)));
    return weighted.reduce((sum, digit) => sum + digit) % 10 === 0;
  });
}
