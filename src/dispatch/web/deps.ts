// The dependencies of the web page's sessions and proofs, supplied at start-up.

import type { WebConfig } from "../../core/config/config.ts";
import type { IdentityProvider } from "../../core/ports/identity-provider.ts";
import type { WebAuthn } from "../../core/ports/webauthn.ts";
import type { LinkCache } from "../../identity/link-cache.ts";
import type { Deps } from "../deps.ts";

export interface CompanySignIn {
  readonly provider: IdentityProvider;
  readonly linkCache: LinkCache;
}

export interface WebDeps extends Pick<Deps, "store" | "clock" | "random" | "log" | "people" | "channels" | "nudge"> {
  readonly config: WebConfig;
  readonly webAuthn: WebAuthn;
  /** Null: people have only passkeys. */
  readonly signIn: CompanySignIn | null;
}
