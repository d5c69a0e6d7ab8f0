// Defines `access.targets`: systems besides Kubernetes in which people get temporary memberships.

import type { AccessTargetConfig } from "../../core/config/access-targets.ts";
import { auth, checkAuth } from "../../core/config/auth.ts";
import * as s from "../../core/config/settings.ts";
import { stableClaim as claim } from "../../core/config/stable-claim.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { checkThatText, exactlyOne, listKeys, uniqueNames } from "../checks.ts";
import { allowPrivateNetwork, tokenEnv } from "../kinds.ts";

const address = s.kind<string>({ type: "string", pattern: "^https://[^ @?#]{1,300}$" });
const identifier = s.kind<string>({ type: "string", pattern: "^[A-Za-z0-9][A-Za-z0-9._:@-]{0,199}$" });
const targetName = s.kind<string>({ type: "string", pattern: "^[a-z][a-z0-9-]{0,62}$" });
const json = s.kind<JsonObject>({ type: "object", additionalProperties: true });

const scim = s.object("Groups of an identity provider, by SCIM 2.0 (RFC 7644).", ["base", "claim", "groups"], {
  base: address("The service provider's base URL.", { examples: ["https://idp.example.com/scim/v2"] }),
  tokenEnv: tokenEnv("The environment variable with the bearer token.", "SCIM_TOKEN"),
  userAttribute: s.choice(["id", "externalId"])("The attribute of users that has the value of the claim.", {
    default: "externalId",
  }),
  claim: claim("The claim of the sign-in that identifies people: one with a permanent id.", { examples: ["sub"] }),
  groups: s.map(
    "Role → the group's `id`.",
    identifier("The group's id.", { examples: ["e9e30dba-f08f-4109-8486-d5c6a331660a"] }),
  ),
});

const github = s.object("Teams of a GitHub organization.", ["organization", "claim", "teams"], {
  organization: identifier("The organization. Only its members can join a team.", { examples: ["example-org"] }),
  tokenEnv: tokenEnv(
    "The environment variable with a token that can read and write the organization's members.",
    "GITHUB_TOKEN",
  ),
  claim: claim("The claim of the sign-in with the number of the GitHub account. Logins can pass to another person.", {
    examples: ["github_id"],
  }),
  teams: s.map("Role → the team's slug.", identifier("The team's slug.", { examples: ["shop-reviewers"] })),
  api: address("The API's address, for GitHub Enterprise Server.", {
    default: "https://api.github.com",
    examples: ["https://github.example.com/api/v3"],
  }),
});

const useCase = s.object("One use case.", ["id", "values"], {
  id: identifier("The use case's id.", { examples: ["read-sales"] }),
  values: json("Authorization atom → its value."),
});

const dataos = s.object(
  "Use cases of DataOS, through its grant resources: docs/use/temporary-access.md.",
  ["base", "claim", "useCases"],
  {
    base: address("The instance's address.", { examples: ["https://example.dataos.app"] }),
    tokenEnv: tokenEnv("The environment variable with the API key.", "DATAOS_TOKEN"),
    claim: claim("The claim of the sign-in with the person's DataOS user id.", { examples: ["dataos_id"] }),
    useCases: s.map("Role → the use case: its `id`, and its `values` by authorization atom.", useCase),
  },
);

const kinds = ["scim", "github", "dataos"];

const target = s.object(
  "One system: a name, and exactly one of `scim`, `github` and `dataos`.",
  ["name"],
  {
    name: targetName("The name that roles have in `on`.", {
      examples: ["github"],
      check: checkThatText((written) => written !== "kubernetes", "means the clusters. Choose another name."),
    }),
    title: s.text("The name that people see. Default: `name`."),
    scim,
    github,
    dataos,
    auth,
    allowPrivateNetwork,
    caFile: s.file("A file of certificates (PEM) to trust for this system, in place of the usual ones."),
  },
  {
    check: (written) => [
      ...exactlyOne("Target", kinds)(written),
      ...listKeys(written, kinds).flatMap((kind) =>
        checkAuth(written, { tokenEnv: [kind, "tokenEnv"], needsCredential: true }),
      ),
    ],
  },
);

export const targets = s.list("Systems besides Kubernetes in which people can get temporary access.", target, {
  default: [],
  check: uniqueNames("target"),
});

/** Skips a target without a kind. Validation reports it with the other problems. */
export function targetConfigs(read: s.ValueOf<typeof targets>): readonly AccessTargetConfig[] {
  return read.flatMap((entry): readonly AccessTargetConfig[] => {
    const { name, title = name, allowPrivateNetwork: privateAddresses, caFile = null } = entry;
    const common = { name, title, privateAddresses, caFile, ...(entry.auth && { auth: entry.auth }) };
    if (entry.scim !== undefined) {
      const { groups, ...system } = entry.scim;
      return [{ kind: "scim", ...common, ...system, roles: new Map(Object.entries(groups)) }];
    }
    if (entry.github !== undefined) {
      const { teams, ...system } = entry.github;
      return [{ kind: "github", ...common, ...system, roles: new Map(Object.entries(teams)) }];
    }
    if (entry.dataos === undefined) return [];
    const { useCases, ...system } = entry.dataos;
    return [{ kind: "dataos", ...common, ...system, roles: new Map(Object.entries(useCases)) }];
  });
}
