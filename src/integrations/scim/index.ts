// Defines the SCIM 2.0 integration, which grants temporary membership of an identity provider's groups.
import { accessTargets } from "../system/access-target.ts";
import { defineSystem } from "../system/define.ts";
import { scimTarget } from "./target.ts";

const type = "application/scim+json";

export const scim = defineSystem({
  name: "scim",
  title: "The IdP",
  configured: accessTargets("scim", ({ name, base: url, userAttribute, claim, roles }) => ({
    url,
    settings: { name, userAttribute, claim, groups: [...roles.values()] },
  })),
  headers: { accept: type, "content-type": type },
  open: scimTarget,
  examine: (target) => target.examine(),
  members: (target) => target,
});
