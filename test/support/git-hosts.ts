// Opens a Git host's port on a server, from settings as they are written in the configuration.
import assert from "node:assert/strict";
import type { FakeGitHost } from "../../demo/fakes/system/git/fake-host.ts";
import { readSetting } from "../../src/core/config/settings.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { GitRepository } from "../../src/core/ports/git.ts";
import type { AnySystem } from "../../src/integrations/system/define.ts";
import { hostSettings } from "../../src/integrations/system/git/settings.ts";
import { type OpenedInstance, openInstance } from "../../src/integrations/system/open.ts";
import { goodToken, serveFake } from "./serve-fake.ts";
import { writeTemporaryFile } from "./temporary-file.ts";

export interface Teardown {
  after(work: () => Promise<void> | void): void;
}

interface Server {
  readonly url: string;
  readonly token: string;
  readonly caFile?: string;
}

/** `written` is one item of `repositories`. */
export function openRepository(system: AnySystem, server: Server, written: JsonObject): GitRepository {
  return openServer(system, server, written).repositories[0] ?? assert.fail("no repository");
}

function openServer(system: AnySystem, { url, token, caFile }: Server, written: JsonObject): OpenedInstance {
  const { name, title } = system;
  const settings = readSetting(hostSettings, { repositories: [written] });
  const configured = { name, title, called: title, url, tokenEnv: "TOKEN", privateAddresses: true, clusters: [] };
  return openInstance(system, { ...configured, settings, caFile: caFile ?? null }, () => token);
}

/** Serves the fake over TLS, and opens its repository. */
export async function openFake(t: Teardown, system: AnySystem, fake: FakeGitHost, written: JsonObject = {}) {
  const api = await serveFake(t, fake);
  const server = { url: api.url, token: goodToken, caFile: writeTemporaryFile(t, "ca.pem", api.ca) };
  const open = (more: JsonObject) => openRepository(system, server, { name: fake.repository.name, ...more });
  const { examine } = openServer(system, server, { name: fake.repository.name });
  return { api, open, examine, repository: open(written) };
}
