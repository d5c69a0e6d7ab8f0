// Decides whether the present value of a variable or a key must stay out of Slack.

import { maskStored } from "./mask-by-origin.ts";
import { maskFields } from "./secret-fields.ts";
import { findSecretValues } from "./secret-values.ts";
import { redact, redactedMask } from "./secrets.ts";

/** True for all that `describe` or a message would hide, in whole or in part, and for all that nobody may type. */
export const isHiddenValue = (key: string, value: string): boolean =>
  isNamedSecret(key, value) || maskStored({ name: key, value }, redactedMask).value !== value;

/** The same without file formats and random values: for what was typed, and for what enters a digest. */
export function isNamedSecret(key: string, value: string): boolean {
  const pair = `${key}=${value}`;
  return (
    maskFields({ name: key, value }, redactedMask).value !== value ||
    redact(pair) !== pair ||
    findSecretValues({ key, value }).length > 0
  );
}
