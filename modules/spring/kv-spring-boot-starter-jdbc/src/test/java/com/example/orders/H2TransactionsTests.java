package com.example.orders;

/** The quick form, which needs no database server. */
class H2TransactionsTests extends TransactionsContract {

	@Override
	Shop open() {
		return Shop.onH2();
	}

	@Override
	int rounds() {
		return 4;
	}

	@Override
	int patterns() {
		return 40;
	}

	@Override
	int orders() {
		return 20;
	}

}
