// Serves files over TLS on loopback as a chart repository does, and writes archives that `helm package` would not.

import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import type { Teardown } from "./test-env.ts";

export interface FileServer {
  readonly url: string;
  readonly ca: string;
  readonly caFile: string;
  /** By path. A URL is a redirect, and a realm is the token service of a 401. */
  readonly files: Map<string, string | Buffer | URL | { readonly realm: string }>;
  /** The Authorization header of each call, or "". */
  readonly credentials: readonly string[];
}

export async function serveFiles(t: Teardown): Promise<FileServer> {
  const validity = validAround(new Date());
  const authority = newAuthority(`files-${performance.now()}`, validity);
  const leaf = issue(authority, { commonName: "files", use: "server", ips: ["127.0.0.1"] }, validity);
  const files: FileServer["files"] = new Map();
  const credentials: string[] = [];
  const server = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, ({ url = "", headers }, response) => {
    credentials.push(headers.authorization ?? "");
    const file = files.get(url);
    if (file instanceof URL) response.writeHead(307, { location: file.href }).end();
    else if (typeof file === "object" && "realm" in file)
      response.writeHead(401, { "www-authenticate": `Bearer realm="${file.realm}"` }).end();
    else response.writeHead(file === undefined ? 404 : 200).end(file);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  const ca = authority.certificatePem;
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, ca, caFile: writeTemporaryFile(t, "ca.pem", ca), files, credentials };
}

/** Each entry is a name, its data, and tar's letter for its type. */
export function tarball(entries: readonly (readonly [string, string | Buffer, string?])[]): Buffer {
  const blocks = entries.flatMap(([name, content, type = "0"]) => {
    const [header, data] = [Buffer.alloc(512), Buffer.from(content)];
    header.write(name, 0, 100);
    header.write(data.length.toString(8).padStart(11, "0"), 124);
    header.write(type, 156);
    header.write("0000644", 100);
    // The checksum counts its own field as spaces.
    const checksum = header.fill(" ", 148, 156).reduce((sum, byte) => sum + byte, 0);
    header.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
    return [header, data, Buffer.alloc(-data.length & 511)];
  });
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(1_024)]), { level: 1 });
}
