// Sends the batches of `audit export --to` to a syslog server, and decides when to wait for its confirmation.
import { hostname } from "node:os";
import type { Batch, LogSink } from "../audit/shipping.ts";
import { connectSyslog, type SyslogConnection } from "../integrations/syslog/connection.ts";
import { frameMessage, prunedMessage, syslogMessage } from "../integrations/syslog/message.ts";

/** The most that is sent again if a server that confirms nothing breaks off. */
const maxPendingRecords = 50_000;

/**
 * A server confirms by closing the connection, so each batch has its own. Once a server has not closed one, batches
 * share a connection, since each would cost a time-out.
 */
export function syslogSink(url: URL, ca: string | null): LogSink {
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
      await connection.write(formatBatch(batch));
      pending += batch.records.length;
      if (!confirms && !batch.isLast && pending < maxPendingRecords) return { kind: "pending" };

      confirms = await connection.end();
      connection = null;
      pending = 0;
      return confirms ? { kind: "confirmed", refused: null } : { kind: "unconfirmed" };
    },
  };
}

function formatBatch({ records }: Batch): string {
  const origin = { host: hostname() };
  const messages = records.map(({ seq, record, line }) =>
    record === null ? prunedMessage(seq, line, origin) : syslogMessage(record, line, origin),
  );
  return messages.map(frameMessage).join("");
}
