// The configuration schema of a repository's `places`.

import * as s from "../../../core/config/settings.ts";

export const patternSetting = (pattern: string, example: string) =>
  s.kind<string>({ type: "string", pattern, maxLength: 500, examples: [example] });

export const place = s.object("Where one value of one workload is written.", ["workload", "value", "file"], {
  workload: patternSetting("^[^:/ ]+:[^:/ ]+/[^:/ ]+$", "production:shop/checkout")("CLUSTER:NAMESPACE/NAME."),
  value: s.choice(["image", "replicas"])("Which value."),
  container: s.text("The container whose image it is. By default any."),
  file: s.text("The file's path in the repository.", { examples: ["apps/checkout/values.yaml"] }),
  path: s.text("The dotted path of the value in the file. By default it is searched there.", {
    examples: ["image.tag"],
  }),
});
