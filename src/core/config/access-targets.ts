// Configuration types of the systems besides Kubernetes that grant access: SCIM, GitHub and DataOS.
import { digestOf, shortDigest } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import type { AuthConfig } from "./auth.ts";

interface CommonTarget {
  /** The name that catalogue roles use in `on`. */
  readonly name: string;
  readonly title: string;
  /** The environment variable that holds the credential, unless `auth` has one. */
  readonly tokenEnv?: string;
  readonly auth?: AuthConfig;
  /** The sign-in claim that identifies people in this system. */
  readonly claim: string;
  /** Whether its address may be in a private network. */
  readonly privateAddresses: boolean;
  /** A file of certificates (PEM) to trust in place of the usual ones, or null. */
  readonly caFile: string | null;
}

/** `roles` maps each catalogue role to the group, team or use case that people become members of. */
export type AccessTargetConfig =
  | (CommonTarget & {
      readonly kind: "scim";
      readonly base: string;
      readonly userAttribute: "id" | "externalId";
      /** Role → the group's id. */
      readonly roles: ReadonlyMap<string, string>;
    })
  | (CommonTarget & {
      readonly kind: "github";
      readonly api: string;
      readonly organization: string;
      /** Role → the team's slug. */
      readonly roles: ReadonlyMap<string, string>;
    })
  | (CommonTarget & {
      readonly kind: "dataos";
      readonly base: string;
      readonly roles: ReadonlyMap<string, UseCase>;
    });

export interface UseCase {
  readonly id: string;
  /** Authorization atom → its value, as the use case requires it. */
  readonly values: JsonObject;
}

/** The values are part of what is approved, so they are part of its name. */
export function useCaseName({ id, values }: UseCase): string {
  return `${id}#${shortDigest(digestOf(values))}`;
}

export function parseUseCaseId(name: string): string {
  return name.split("#")[0] ?? "";
}

/**
 * Returns the system's own name for a role. Plans, audit records and grants store this name, so a later change of the
 * mapping does not affect them.
 */
export function membershipName(target: AccessTargetConfig, role: string): string | null {
  const mapped = target.roles.get(role);
  if (mapped === undefined) return null;
  return typeof mapped === "string" ? mapped : useCaseName(mapped);
}
