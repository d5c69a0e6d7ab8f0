// Uploads objects to an S3 or S3-compatible bucket, each with one signed PUT over https.
import { createHash } from "node:crypto";
import type { AwsSigner } from "../cloud/index.ts";
import { call } from "../https/get.ts";

export interface BucketSettings {
  readonly bucket: string;
  readonly region: string;
  /** Replaces Amazon's endpoint. The bucket is then the first part of the path. */
  readonly endpoint: string | null;
  readonly signer: AwsSigner;
  readonly ca: string | null;
}

const timeoutMs = 30_000;
const maxAnswerBytes = 64_000;

/**
 * Resolves when S3 has stored it; safe to repeat. Throws with the status and S3's error code, which reveal no content.
 */
export async function putObject(settings: BucketSettings, key: string, body: string): Promise<void> {
  const { bucket, region, endpoint, signer, ca } = settings;
  const path = key.split("/").map(encodePathPart).join("/");
  const url =
    endpoint === null
      ? new URL(`https://${bucket}.s3.${region}.amazonaws.com/${path}`)
      : new URL(`${endpoint.replace(/\/+$/, "")}/${bucket}/${path}`);
  const headers = {
    "content-type": "application/jsonl",
    // A bucket with object lock requires a checksum: docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html, "Content-MD5".
    "x-amz-checksum-sha256": createHash("sha256").update(body).digest("base64"),
  };
  const request = { method: "PUT" as const, url, headers, body };
  const answer = await call(url, {
    method: request.method,
    body,
    headers: await signer.sign(request),
    maxBytes: maxAnswerBytes,
    timeoutMs,
    privateAddresses: true,
    ...(ca === null ? {} : { ca }),
  });
  if (answer.kind !== "answer") throw new Error(`bucket ${bucket} is unreachable: ${answer.why}`);
  if (answer.status === 200) return;
  const code = /<Code>(\w{1,64})<\/Code>/.exec(answer.text)?.[1] ?? "no code";
  throw new Error(`bucket ${bucket} answered ${answer.status} (${code})`);
}

/** S3 checks the signature against a path in which all but the unreserved characters of RFC 3986 are escaped. */
function encodePathPart(part: string): string {
  return encodeURIComponent(part).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}
