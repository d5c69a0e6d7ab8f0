// Decodes the object in a write that Helm sends.

import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { jsonLimits } from "../../../core/json/read-json.ts";
import { parseClusterJson } from "../request.ts";
import type { HelmWrite } from "./proxy.ts";

/** client-go sends release Secrets as protobuf (k8s.io/api core/v1/generated.proto), and all else as JSON. */
export function sentObject({ contentType, body }: HelmWrite): JsonObject {
  if (!contentType.includes("protobuf")) return mapAt(parseClusterJson(body.toString(), jsonLimits.cluster));
  // Four magic bytes come first, then a runtime.Unknown.
  const secret = firstField(body.subarray(4), 2);
  const metadata = firstField(secret, 1);
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: firstField(secret, 3).toString(),
    metadata: { name: firstField(metadata, 1).toString(), labels: decodeMap(metadata, 11, "utf8") },
    data: decodeMap(secret, 2, "base64"),
  };
}

const firstField = (message: Buffer, number: number): Buffer => decodeFields(message, number)[0] ?? Buffer.alloc(0);

function decodeMap(message: Buffer, number: number, encoding: "utf8" | "base64"): JsonObject {
  return Object.fromEntries(
    decodeFields(message, number).map((entry) => [
      firstField(entry, 1).toString(),
      firstField(entry, 2).toString(encoding),
    ]),
  );
}

/** These messages have only varints and length-delimited fields. */
function decodeFields(message: Buffer, number: number): readonly Buffer[] {
  const found: Buffer[] = [];
  let offset = 0;
  const varint = (): number => {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = message.readUInt8(offset++);
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  while (offset < message.length) {
    const [tag, length] = [varint(), varint()];
    if (tag % 8 !== 2) continue;
    if (tag >> 3 === number) found.push(message.subarray(offset, offset + length));
    offset += length;
  }
  return found;
}
