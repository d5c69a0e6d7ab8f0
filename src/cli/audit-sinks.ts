// Opens the destination of `audit export --to` (S3, syslog or OTLP) from its URL and the environment.

import { badHeadersMessage, hasBadName, parseHeaders } from "../app/tracing/open.ts";
import type { LogSink } from "../audit/shipping.ts";
import { readLimited } from "../core/files/read-limited.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { awsSigner } from "../integrations/cloud/index.ts";
import { exportLogs } from "../integrations/otlp-logs/export.ts";
import { putObject } from "../integrations/s3/bucket.ts";
import { UsageError } from "./args.ts";
import { syslogSink } from "./audit-syslog.ts";

const supportedUrls =
  "s3://BUCKET/PREFIX, syslog+tls://HOST:PORT, syslog+tcp://HOST:PORT, or otlp+https://HOST/v1/logs";

/** Throws `UsageError` for an unsupported URL or a missing variable. Connects to nothing yet. */
export function openSink(to: string, caFile: string | undefined, env: NodeJS.ProcessEnv): LogSink {
  const ca = caFile === undefined ? null : readLimited(caFile).toString();
  const url = URL.canParse(to) ? new URL(to) : null;
  switch (url?.protocol) {
    case "s3:":
      return s3Sink({ bucket: url.hostname, prefix: sinkPrefix(to) }, ca, env);
    case "syslog+tls:":
    case "syslog+tcp:":
      return syslogSink(url, ca, env);
    case "otlp+https:":
      return otlpSink(url, ca, env);
    default:
      throw new UsageError(`--to “${to}” is not supported. Use ${supportedUrls}.`);
  }
}

/** Takes the prefix as typed, like the AWS CLI. A `URL` would escape it, and end it at `?` or `#`. */
function sinkPrefix(to: string): string {
  const parts = to.replace(/^[^/]*\/\/[^/]*\/*|\/+$/g, "");
  // HTTP clients resolve these, so the object would get another key.
  if (parts.split("/").some((part) => part === "." || part === ".."))
    throw new UsageError(`--to “${to}” has . or .. as a part of its prefix. Write the prefix without it.`);
  return parts;
}

/** Objects are named by record number, so that a listing is in order: `PREFIX/000000000000-000000000499.jsonl`. */
function s3Sink(
  { bucket, prefix }: { readonly bucket: string; readonly prefix: string },
  ca: string | null,
  env: NodeJS.ProcessEnv,
): LogSink {
  const region = env.AWS_REGION || env.AWS_DEFAULT_REGION;
  if (!region) throw new UsageError("AWS_REGION is not set: s3:// needs the bucket's region.");
  const settings = {
    bucket,
    region,
    endpoint: env.AWS_ENDPOINT_URL_S3 || null,
    signer: awsSigner({ region, service: "s3", env }, systemClock),
    ca,
  };
  const padded = (seq: number): string => String(seq).padStart(12, "0");
  return {
    title: `bucket ${bucket}`,
    send: async ({ first, last, records }) => {
      const name = `${padded(first)}-${padded(last)}.jsonl`;
      const text = records.map(({ line }) => `${line}\n`).join("");
      await putObject(settings, prefix === "" ? name : `${prefix}/${name}`, text);
      return { kind: "confirmed", refused: null };
    },
  };
}

function otlpSink(url: URL, ca: string | null, env: NodeJS.ProcessEnv): LogSink {
  const headers = parseHeaders(env.OTEL_EXPORTER_OTLP_HEADERS ?? null);
  if (hasBadName(headers)) throw new Error(badHeadersMessage);

  const settings = { url: new URL(url.href.replace(/^otlp\+/, "")), headers, ca };
  return {
    title: `the collector at ${url.host}`,
    send: async ({ records }) => ({ kind: "confirmed", refused: await exportLogs(settings, records) }),
  };
}
