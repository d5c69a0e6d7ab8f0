// Writes and reads the JSON of an outbox row. Its message may have a diff, a log or SQL, so it is stored encrypted.
import { message } from "../core/messages/message.ts";
import type { OutboxMessage } from "../core/records/outbox.ts";
import { redact } from "../core/secrets/secrets.ts";
import { decryptParts, encryptParts } from "./encrypted-parts.ts";
import type { Encryptor } from "./encryption.ts";
import type { OutboxTableRow } from "./tables.ts";

export const messageContext = (key: string): string => `message ${key}`;

export function outboxBody(row: OutboxMessage, encryptor: Encryptor): string {
  if (row.copiesRecord === true) return JSON.stringify(row);

  const clear = { ...row, message: { summary: redact(row.message.summary) } };
  return encryptParts(messageContext(row.key), { clear, parts: { message: row.message } }, encryptor);
}

/** Without the key, people still get the line that notifies them. */
export function readOutboxBody(row: Pick<OutboxTableRow, "key" | "body">, key: Uint8Array): OutboxMessage {
  const { record, isWhole } = decryptParts<OutboxMessage>(messageContext(row.key), row.body, key);
  if (isWhole) return record;

  const { summary } = record.message;
  const text = [summary, "\nThe rest of this message can't be decrypted, since the encryption key was lost."];
  return { ...record, message: message(summary, [{ kind: "text", text }]) };
}
