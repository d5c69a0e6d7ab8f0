// Signs in for an agent in tests, through the command line or the MCP SDK's OAuth client.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import {
  Client,
  type OAuthClientProvider,
  type StoredOAuthClientInformation,
  type StoredOAuthTokens,
  StreamableHTTPClientTransport,
  UnauthorizedError,
} from "@modelcontextprotocol/client";
import { type Login, loginFile, loginsFolder } from "../../src/cli/agent/logins.ts";
import { type CliResult, runCli } from "../cli/capture.ts";
import { openPlainBrowser, type PlainBrowser, type PlainPage } from "./plain-browser.ts";

/** What a person does on the page that the printed address leads to. */
export type Person = (browser: PlainBrowser, page: PlainPage) => Promise<PlainPage>;

export const pressing =
  (...buttons: readonly string[]): Person =>
  async (browser, first) => {
    let page = first;
    for (const words of buttons) page = await browser.press(page, words);
    return page;
  };

export interface Machine {
  readonly env: { readonly XDG_CONFIG_HOME: string };
  /** `countersign login`, with the address that it printed. `before` happens before the person opens that. */
  login(
    words: readonly string[],
    person?: Person,
    before?: (address: URL) => Promise<void>,
  ): Promise<CliResult & { readonly address: URL | null }>;
  fileOf(origin: string): string;
  kept(origin: string): Login;
  change(origin: string, to: Partial<Login>): void;
}

/** A person's own machine, where nobody has signed in yet. */
export function newMachine(t: TestContext): Machine {
  const env = { XDG_CONFIG_HOME: mkdtempSync(join(tmpdir(), "countersign-home-")) };
  t.after(() => rmSync(env.XDG_CONFIG_HOME, { recursive: true, force: true }));
  const fileOf = (origin: string) => loginFile(loginsFolder(env), origin);
  const kept = (origin: string) => JSON.parse(readFileSync(fileOf(origin), "utf8")) as Login;
  return {
    env,
    fileOf,
    kept,
    change: (origin, to) => writeFileSync(fileOf(origin), JSON.stringify({ ...kept(origin), ...to })),
    async login(words, person = pressing(), before = async () => undefined) {
      const ran = runCli(["login", ...words], env);
      const printed = Promise.withResolvers<URL>();
      // Over the capture, which puts the real one back when the command ends.
      const { write } = process.stdout;
      process.stdout.write = (chunk: string | Uint8Array) => {
        const address = /^ {2}(http\S+)$/m.exec(typeof chunk === "string" ? chunk : "")?.[1];
        if (address !== undefined) printed.resolve(new URL(address));
        return write(chunk);
      };
      const address = await Promise.race([printed.promise, ran.then(() => null)]);
      const browser = openPlainBrowser({ stopAt: [] });
      if (address !== null) await before(address);
      if (address !== null) await person(browser, await browser.open(address));
      return { ...(await ran), address };
    },
  };
}

/** Knows the address alone: meets the 401, finds the provider, registers, and signs in. Nothing listens at its redirect URI. */
export async function connectedBySdk(t: TestContext, mcpUrl: string, person: Person) {
  const redirectUrl = "http://localhost:33418/callback";
  const kept: { client?: StoredOAuthClientInformation; tokens?: StoredOAuthTokens; verifier?: string; url?: URL } = {};
  const authProvider: OAuthClientProvider = {
    redirectUrl,
    clientMetadata: {
      client_name: "Claude Code",
      redirect_uris: [redirectUrl],
      token_endpoint_auth_method: "none",
      grant_types: ["authorization_code", "refresh_token"],
    },
    clientInformation: () => kept.client,
    saveClientInformation: (client) => void Object.assign(kept, { client }),
    tokens: () => kept.tokens,
    saveTokens: (tokens) => void Object.assign(kept, { tokens }),
    codeVerifier: () => kept.verifier ?? "",
    saveCodeVerifier: (verifier) => void Object.assign(kept, { verifier }),
    redirectToAuthorization: (url) => void Object.assign(kept, { url }),
    sdkLogger: { warn: () => undefined },
  };
  const transport = () => new StreamableHTTPClientTransport(new URL(mcpUrl), { authProvider });
  const newClient = () => new Client({ name: "claude-code", version: "1" });
  const first = transport();
  await assert.rejects(newClient().connect(first), UnauthorizedError);
  const browser = openPlainBrowser({ stopAt: [redirectUrl] });
  const back = await person(browser, await browser.open(kept.url ?? ""));
  await first.finishAuth(back.url.searchParams);
  const client = newClient();
  await client.connect(transport());
  t.after(() => client.close());
  return { client, kept };
}
