// Converts the configuration's access targets into servers of their outside system.
import type { AccessTargetConfig } from "../../core/config/access-targets.ts";
import type { Config } from "../../core/config/config.ts";
import type { ConfiguredServer } from "./define.ts";

type Target<Kind> = Extract<AccessTargetConfig, { readonly kind: Kind }>;

/** Selects the targets of one kind. `read` adds the URL and settings that are specific to the system. */
export function accessTargets<Kind extends AccessTargetConfig["kind"], Settings>(
  kind: Kind,
  read: (target: Target<Kind>) => { readonly url: string; readonly settings: Settings },
): (config: Config) => readonly ConfiguredServer<Settings>[] {
  const isOfKind = (target: AccessTargetConfig): target is Target<Kind> => target.kind === kind;
  return ({ access }) =>
    access.targets.filter(isOfKind).map((target) => {
      const { name, title, tokenEnv = null, auth, caFile, privateAddresses } = target;
      return {
        name,
        title,
        called: `access target ${name}`,
        tokenEnv,
        auth,
        caFile,
        privateAddresses,
        clusters: [],
        ...read(target),
      };
    });
}
