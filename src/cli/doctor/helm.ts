// Checks whether the `helm` program is installed. It is optional, so its absence is not a warning.

import { findHelm } from "../../integrations/kubernetes/helm/program.ts";
import { type Check, ok } from "./finding.ts";

export const checkHelm: Check = async ({ env }) => {
  const program = findHelm(env.PATH ?? "");
  const missing =
    "The helm program is not on the PATH. Releases can be read; to roll back, upgrade or test them, see docs/use/delivery/helm.md.";
  return [ok("Helm", program === null ? missing : `Releases are changed with ${program}.`)];
};
