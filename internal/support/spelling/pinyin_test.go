package spelling

import "testing"

func TestSpell(t *testing.T) {
	for text, want := range map[string]string{"销售/订单明细_v2.json": "xiaoshou/dingdanmingxi_v2.json", "啊座": "azuo", "策略": "celue", "用户表": "yonghubiao",
		"鑫é😀，": "鑫é😀，"} {
		if got := Pinyin(text); got != want {
			t.Errorf("%s is spelled %s, want %s", text, got, want)
		}
	}
}
