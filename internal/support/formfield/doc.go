// Package formfield has the fields that the forms of several plugins share. See plugins.Form.
package formfield
