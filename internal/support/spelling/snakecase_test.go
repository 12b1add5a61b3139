package spelling

import "testing"

func TestOf(t *testing.T) {
	for name, want := range map[string]string{
		"OrderID": "order_id", "orderId": "order_id", "ORDER_ID": "order_id", "Order_Date": "order_date", "Order Date": "order_date",
		"HTTPStatus": "http_status", "UserIDs": "user_ids", "IDsByDay": "ids_by_day", "IsUsed": "is_used", "SignedAs": "signed_as",
		"Größe (cm)": "größe_cm", "订单编号": "订单编号", "客户ID": "客户_id", "金额（元）": "金额_元", "ЦенаТовара": "цена_товара", "नाम": "नाम",
		"Address1": "address1", "Line2ID": "line2_id", "B2B": "b2b", "SHA256Hash": "sha256_hash", "2024Sales": "2024_sales",
		" Net - Total % ": "net_total", "Customer's Name": "customers_name", "address.zipCode": "address_zip_code",
		"_id": "_id", "Amount__c": "amount__c", "a _b": "a_b", "#": "#", "": "",
	} {
		if got := SnakeCase(name); got != want || SnakeCase(got) != got {
			t.Errorf("%q becomes %q and then %q, want %q", name, got, SnakeCase(got), want)
		}
	}
}
