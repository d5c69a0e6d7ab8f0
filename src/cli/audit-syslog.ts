// Sends the batches of `audit export --to` to a syslog server, and decides when to wait for its confirmation.
import { hostname } from "node:os";
import type { Batch, LogSink } from "../audit/shipping.ts";
import { connectSyslog, type SyslogConnection } from "../integrations/syslog/connection.ts";
import { frameMessage, prunedMessage, syslogMessages } from "../integrations/syslog/message.ts";
import { UsageError } from "./args.ts";

/** The most that is sent again if a server that confirms nothing breaks off. */
const maxPendingRecords = 50_000;
/** The size of a message that every server must take whole (RFC 5425, 4.3.1). */
const safeMessageBytes = 2_048;

/**
 * A server confirms by closing the connection, so each batch has its own. Once a server has not closed one, batches
 * share a connection, since each would cost a time-out.
 */
export function syslogSink(url: URL, ca: string | null, env: NodeJS.ProcessEnv): LogSink {
  const maxBytes = readMaxBytes(env);
  const isTls = url.protocol === "syslog+tls:";
  const port = Number(url.port || (isTls ? "6514" : "601"));
  const settings = { host: url.hostname.replace(/^\[|\]$/g, ""), port, isTls, ca };
  let connection: SyslogConnection | null = null;
  let pending = 0;
  let confirms = true;

  return {
    title: `syslog at ${url.host}`,
    async send(batch) {
      connection ??= await connectSyslog(settings);
      await connection.write(formatBatch(batch, maxBytes));
      pending += batch.records.length;
      if (!confirms && !batch.isLast && pending < maxPendingRecords) return { kind: "pending" };

      confirms = await connection.end();
      connection = null;
      pending = 0;
      return confirms ? { kind: "confirmed", refused: null } : { kind: "unconfirmed" };
    },
  };
}

function readMaxBytes({ COUNTERSIGN_SYSLOG_MAX_BYTES: text }: NodeJS.ProcessEnv): number {
  const bytes = Number(text || safeMessageBytes);
  if (Number.isSafeInteger(bytes) && bytes >= 1_024) return bytes;
  throw new UsageError(
    `COUNTERSIGN_SYSLOG_MAX_BYTES is “${text}”. Set it to the largest message that the server takes, in bytes: 1024 or more.`,
  );
}

function formatBatch({ records }: Batch, maxBytes: number): string {
  const origin = { host: hostname(), maxBytes };
  const messages = records.flatMap(({ seq, record, line }) =>
    record === null ? prunedMessage(seq, line, origin) : syslogMessages(record, line, origin),
  );
  return messages.map(frameMessage).join("");
}
