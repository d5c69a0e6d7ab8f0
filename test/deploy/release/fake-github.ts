// A fake of the calls that `gh` makes for a release. Source: GitHub's REST documentation, "Releases" and "Release assets".
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import type { Teardown } from "../../support/test-env.ts";

export interface FakeGitHub {
  /** A proxy leads it to `port`: gh takes no host with a port. */
  readonly url: string;
  readonly port: number;
  readonly ca: string;
  /** The one release that it can hold. */
  release: { readonly tag_name?: string; readonly draft?: boolean; readonly body?: string } | null;
}

/** Uploaded files go to `downloads`. */
export async function startFakeGitHub(t: Teardown, repository: string, downloads: string): Promise<FakeGitHub> {
  const validity = validAround(new Date());
  const authority = newAuthority("github-ca", validity);
  const leaf = issue(authority, { commonName: "github", use: "server", ips: [], hosts: ["github.test"] }, validity);
  const server = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
    const body = answer(request, await buffer(request));
    response.writeHead(body === null ? 404 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(body ?? { message: "Not Found" }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => void server.close());
  const url = "https://github.test";
  const { port } = server.address() as AddressInfo;
  const github: FakeGitHub = { url, port, ca: authority.certificatePem, release: null };
  const releases = `/api/v3/repos/${repository}/releases`;

  function answer(request: IncomingMessage, body: Buffer): object | null {
    const { pathname, searchParams } = new URL(request.url ?? "", url);
    const call = `${request.method} ${pathname}`;
    if (call === "POST /api/graphql") return { data: { repository: { ref: { id: "the-tag" } } } };
    if (request.method !== "POST" && pathname === `${releases}/tags/${github.release?.tag_name}`)
      return github.release?.draft ? null : github.release;
    if (call === `POST ${releases}` || call === `PATCH ${releases}/1`) {
      github.release = { ...github.release, ...JSON.parse(String(body)) };
      return { ...github.release, id: 1, url: `${url}${releases}/1`, upload_url: `${url}/uploads{?name,label}` };
    }
    if (call !== "POST /uploads") return null;
    writeFileSync(join(downloads, basename(searchParams.get("name") ?? "")), body);
    return {};
  }
  return github;
}
