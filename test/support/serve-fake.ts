// Serves the fake of an external system over TLS, behind a credential.

import type { FakeSystem } from "../../demo/fakes/system/fake.ts";
import type { SystemDefinition } from "../../src/integrations/system/define.ts";
import { createApi } from "../../src/integrations/system/open.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import { startTlsApi, type TlsApi } from "./tls-api.ts";

interface Teardown {
  after(work: () => Promise<void> | void): void;
}

/** With characters that JSON and regular expressions write in their own way. */
export const goodToken = "s3cr3t/of+the$bot.=";

/** `open`: for systems whose address is the secret. */
export async function serveFake<Served extends Pick<FakeSystem<unknown>, "answer">>(
  t: Teardown,
  fakeSystem: Served,
  asks: "token" | "nothing" = "token",
): Promise<Served & TlsApi> {
  const api = await startTlsApi((call) =>
    asks === "nothing" || String(call.headers.authorization).includes(goodToken)
      ? fakeSystem.answer(call)
      : { status: 401, body: { error: "Unauthorized" } },
  );
  t.after(() => api.stop());
  return { ...fakeSystem, ...api };
}

export interface Opening<Settings> {
  readonly settings: Settings;
  readonly token?: string;
  readonly title?: string;
  readonly privateAddresses?: boolean;
}

/** The port that the seam opens on such a server. */
export function portOf<Port, Settings>(
  t: Teardown,
  system: SystemDefinition<Port, Settings>,
  { url, ca }: Pick<TlsApi, "url" | "ca">,
  { settings, token = goodToken, title = system.title, privateAddresses = true }: Opening<Settings>,
): Port {
  const configured = {
    name: "one",
    title,
    called: title,
    url,
    tokenEnv: "TOKEN",
    clusters: [],
    settings: undefined,
    privateAddresses,
    caFile: writeTemporaryFile(t, "ca.pem", ca),
  };
  return system.open(
    createApi(system, configured, () => token),
    settings,
  );
}
