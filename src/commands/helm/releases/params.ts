// The flags that `helm install` and `helm upgrade` share.

import { onOff, type Param, parsedListFlag } from "../../../core/verbs/params.ts";
import { hideUnchecked, readSet, readSetString, type Setting } from "../../../features/helm/model/set-values.ts";

const valuesFlag = (summary: string, read: typeof readSet): Param<readonly Setting[] | undefined> => ({
  ...parsedListFlag({ usage: "KEY=VALUE", summary }, read),
  hide: hideUnchecked,
});

export const valuesParams = {
  set: valuesFlag("the values, with commas between", readSet),
  setString: valuesFlag("values that stay text, such as 123 or true", readSetString),
};

export const installSwitches = {
  createNamespace: onOff("an installation creates its namespace if that is missing"),
  skipCrds: onOff("an installation leaves out the chart's crds/ folder"),
};
