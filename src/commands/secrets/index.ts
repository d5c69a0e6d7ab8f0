// Lists the verbs for certificates and Secrets.
import { certificates } from "./certificates.ts";
import { refresh } from "./refresh.ts";
import { renew } from "./renew.ts";
import { rotate } from "./rotate.ts";
import { secrets } from "./secrets.ts";

export const secretVerbs = {
  title: "Certificates and secrets",
  verbs: [certificates, renew, secrets, refresh, rotate],
} as const;
