// Defines the `promotion` section: the order in which images go through the environments.
import type { Config } from "../../core/config/config.ts";
import * as s from "../../core/config/settings.ts";
import { name } from "../kinds.ts";
import { checkKnownName } from "../suggestion.ts";

const namespace = s.kind<string>({ type: "string", pattern: "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$" });

export const promotion = s.object("For `promote WORKLOAD to ENVIRONMENT`.", ["environments"], {
  environments: s.list(
    "Environments of clusters, in order. Each takes its images from the one before it.",
    name("An environment.", { examples: ["staging"] }),
    { minItems: 2 },
  ),
  namespaces: s.list(
    "Namespaces whose name differs between environments, such as `{ staging: shop-staging, production: shop }`.",
    s.map("Its name by environment.", namespace("A namespace."), { minProperties: 2 }),
    { default: [] },
  ),
});

export function promotionProblems({ promotion: { environments, namespaces }, clusters }: Config): readonly s.Problem[] {
  const knownEnvironments = [...new Set(clusters.map(({ environment }) => environment))];
  const orderProblems = environments.flatMap((environment, index) => {
    const path = ["promotion", "environments", index];
    const isRepeated = environments.indexOf(environment) < index;
    return isRepeated
      ? [{ path, message: `“${environment}” is listed twice.` }]
      : checkKnownName(path, "environment", environment, knownEnvironments);
  });
  const namespaceProblems = namespaces.flatMap((names, index) =>
    Object.entries(names).flatMap(([environment, namespaceName]) => {
      const path = ["promotion", "namespaces", index, environment];
      const isRepeated = namespaces.findIndex((other) => other[environment] === namespaceName) < index;
      if (isRepeated) return [{ path, message: `“${namespaceName}” is listed twice for ${environment}.` }];
      return checkKnownName(path, "environment", environment, knownEnvironments);
    }),
  );
  return [...orderProblems, ...namespaceProblems];
}
