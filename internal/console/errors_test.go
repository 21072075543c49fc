package console

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestChinese_HasEveryCodeAndCauseOfAnError(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	causes, codes, _ := strings.Cut(read("web/src/i18n/zh/errors.ts"), "export const codes")
	tables := map[string]string{"Cause": causes, "Code": codes}
	constant := regexp.MustCompile(`(?m)^\t(Cause|Code)\w+ +(?:Cause +)?= "(\w+)"`)
	for _, path := range []string{"../registry/cause.go", "../protocol/apiv1/apiv1.go"} {
		found := constant.FindAllStringSubmatch(read(path), -1)
		if len(found) == 0 {
			t.Errorf("%s has no codes or causes", path)
		}
		for _, one := range found {
			if kind, name := one[1], one[2]; !strings.Contains(tables[kind], "\n  "+name+":") {
				t.Errorf("the %s %s has no translation in i18n/zh/errors.ts", strings.ToLower(kind), name)
			}
		}
	}
}
